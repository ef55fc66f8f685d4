// The messages that a program has yet to handle. It mirrors the inbox of Vivim.Devices, so change both.
import { type MessageEvent, MessageType, type ReceivedEvent } from "../gen/vivim/v1/message_pb.js";
import { MailboxStatus } from "../gen/vivim/v1/messaging_pb.js";
import type { Change } from "./database.ts";
import type { MessageDevice } from "./device.ts";
import type { Message } from "./events/view.ts";
import { findMessage, listCircles, readSettings } from "./history.ts";

/** Whether an event is another person's message from after the inbox began. A post or a call is none. */
export function belongsInInbox(
  device: MessageDevice,
  record: ReceivedEvent,
  { action, sender }: MessageEvent,
): boolean {
  const { did, inboxSinceMs } = device;
  if (inboxSinceMs === undefined || record.sequence / 1_000n < inboxSinceMs) return false;
  if (action.case !== "message" || sender === did) return false;
  return !action.value.isPost && !action.value.call && action.value.type !== MessageType.SYSTEM;
}

/** Stage it before the event. One that comes again, as from the archive or after a restore, is not handled again. */
export function addToInbox({ id, sequence }: ReceivedEvent): Change {
  return async (transaction) => {
    if (await transaction.objectStore("events").getKey(id)) return;
    await transaction.objectStore("inbox").put({ id, order: Number(sequence) });
  };
}

/** Marks a message as handled. */
export function removeFromInbox(id: string): Change {
  return (transaction) => transaction.objectStore("inbox").delete(id);
}

/** Returns the oldest unhandled message. It drops those that are deleted, expired or unwanted by now. */
export async function peekInbox(device: MessageDevice): Promise<Message | undefined> {
  const database = await device.getDatabase();
  for (;;) {
    const [next] = await database.getAllFromIndex("inbox", "order", null, 1);
    if (!next) return undefined;
    const message = await findMessage(device, next.id);
    if (message && !message.isDeleted && (await isWanted(device, message))) return message;
    await device.commit(removeFromInbox(next.id));
  }
}

async function isWanted(device: MessageDevice, { conversation, sender }: Message): Promise<boolean> {
  if ((await readSettings(device, sender)).isBlocked) return false;
  return (await listCircles(device, conversation)).every(({ status }) => status !== MailboxStatus.HIDDEN);
}

// The part of a conversation that an open chat shows, however long its history is.
import { CircleRole } from "../gen/vivim/v1/circle_pb.js";
import { roleOf } from "./circles/roster.ts";
import { readRecord, STORES } from "./database.ts";
import type { MessageDevice } from "./device.ts";
import { findCircle } from "./events/conversation.ts";
import type { Message } from "./events/view.ts";
import { listMessages, listMessagesFrom } from "./history.ts";
import { readState } from "./tables/marks.ts";
import { findUnread } from "./unread.ts";

/** `earlier` messages before the sequence `anchor`, and `later` ones from there on. */
export type Span = { anchor: bigint | undefined; earlier: number; later: number };

/** A message's id and its place. */
export type Place = Pick<Message, "id" | "sequence">;

/** Some consecutive messages, oldest first. */
export type MessageWindow = {
  /** Undefined while the conversation is empty, or the device catches up. */
  anchor: bigint | undefined;
  messages: Message[];
  /** How many of them are from the anchor on. */
  laterCount: number;
  /** All unread messages of the conversation, oldest first. */
  unread: Place[];
  hasEarlier: boolean;
  hasLater: boolean;
};

/** Reads a span. Without an anchor, it takes the first unread message, or else the last one. */
export async function readWindow(device: MessageDevice, conversation: string, span: Span): Promise<MessageWindow> {
  if (await readRecord(await device.getDatabase(), "preview")) {
    // Only the end is known, and a read mark there would pass over what is still to come.
    const messages = await listMessages(device, conversation, span.earlier + 1);
    const hasEarlier = messages.length > span.earlier;
    return { anchor: undefined, messages, laterCount: 0, unread: [], hasEarlier, hasLater: false };
  }
  const anchor = span.anchor ?? (await findOpening(device, conversation));
  const [earlier, later] =
    anchor === undefined
      ? [[], []]
      : await Promise.all([
          listMessages(device, conversation, span.earlier + 1, anchor),
          listMessagesFrom(device, conversation, anchor, span.later + 1),
        ]);
  const shown = later.slice(0, span.later);
  // A message that has got its sequence between the two readings is in both.
  const before = earlier.slice(-span.earlier).filter(({ id }) => !shown.some((one) => one.id === id));
  return {
    anchor,
    messages: [...before, ...shown],
    laterCount: shown.length,
    // Reading them last leaves no new message that shows and counts as read.
    unread: await listUnread(device, conversation),
    hasEarlier: earlier.length > span.earlier,
    hasLater: later.length > span.later,
  };
}

/** Returns the anchor of a span that shows a conversation's end. */
export async function findEnd(device: MessageDevice, conversation: string): Promise<bigint | undefined> {
  const [last] = await listMessages(device, conversation, 1);
  return last?.sequence;
}

async function findOpening(device: MessageDevice, conversation: string): Promise<bigint | undefined> {
  return (await listUnread(device, conversation))[0]?.sequence ?? findEnd(device, conversation);
}

/** Lists all unread messages of a conversation, oldest first. */
export async function listUnread(device: MessageDevice, conversation: string): Promise<Place[]> {
  const reading = (await device.getDatabase()).transaction(STORES);
  const circle = await reading.objectStore("circles").get(findCircle(conversation) ?? "");
  const isInvited = roleOf(circle?.roster, device.did) === CircleRole.INVITED;
  const state = await readState(reading, conversation);
  const { rows } = await findUnread(device, reading, conversation, state, { limit: Infinity, isInvited });
  return rows.map(({ record: { id, sequence } }) => ({ id, sequence }));
}

// Derives notifications from what this device has decrypted. It mirrors
// libraries/Vivim.Devices/PrivateNotifications.cs.
import { CircleRole } from "../gen/vivim/v1/circle_pb.js";
import { NotificationKind } from "../gen/vivim/v1/social_pb.js";
import { listMentions } from "../posts/mentions.ts";
import { readRecord } from "./database.ts";
import type { MessageDevice } from "./device.ts";
import { isInvitation } from "./events/system-messages.ts";
import { decodeEvent } from "./events/table.ts";
import type { Message } from "./events/view.ts";
import { type Conversation, findLast, isCountedUnread, listReplies, listUnaccepted } from "./history.ts";
import { changeSet } from "./store.ts";

/** An open invitation to a circle, or a reply, mention or reaction in a private post's thread. */
export type PrivateNotification = {
  /** The event that has caused it. */
  id: string;
  kind: NotificationKind;
  actor: string;
  /** The actor's message, or for a reaction the user's. */
  message: Message;
  emoji?: string;
  timeMs: bigint;
  isRead: boolean;
  /** Its conversation counts as unread. */
  isInUnreadChat: boolean;
};

type Cause = Omit<PrivateNotification, "timeMs" | "isRead" | "isInUnreadChat"> & {
  conversation: string;
  sequence: bigint;
};

const MAX_READ_MARKS = 10_000;

/** Lists the open invitations, and what concerns the user in some posts and their threads, newest first. */
export async function listNotifications(
  device: MessageDevice,
  conversations: Conversation[],
  posts: Message[],
): Promise<PrivateNotification[]> {
  const self = device.did;
  const invited = conversations.filter(({ role }) => role === CircleRole.INVITED);
  const invitations = await Promise.all(
    invited.map(({ id }) => findLast(device, id, (one) => isInvitation(one, self))),
  );
  const database = await device.getDatabase();
  const unaccepted = await listUnaccepted(database);
  const causes = [
    ...invitations.flatMap((one) => (one ? toCause(NotificationKind.CIRCLE_INVITATION, one) : [])),
    // A former friend's answers stay with the post, but call for no attention.
    ...(await listThreadCauses(device, posts)).filter(({ conversation }) => !unaccepted.has(conversation)),
  ];
  const read = new Set(await readRecord(database, "readNotifications"));
  const unreadChats = new Set(conversations.filter(isCountedUnread).map(({ id }) => id));
  return causes
    .sort((a, b) => Number(b.sequence - a.sequence))
    .map(({ conversation, sequence, ...cause }) => ({
      ...cause,
      timeMs: sequence / 1_000n,
      isRead: read.has(cause.id),
      isInUnreadChat: cause.kind !== NotificationKind.REACTION && unreadChats.has(conversation),
    }));
}

/** Marks the notifications of some events as read in this device. */
export async function markNotificationsRead(device: MessageDevice, ids: string[]): Promise<void> {
  await device.commit(changeSet("readNotifications", (read) => [...read, ...ids].slice(-MAX_READ_MARKS)));
  device.host.publish("messagesChanged", null);
}

/** A message notifies once, even if it both replies to the user and mentions them. */
async function listThreadCauses(device: MessageDevice, posts: Message[]): Promise<Cause[]> {
  const self = device.did;
  const replies = await listReplies(
    device,
    posts.map(({ id }) => id),
  );
  // A reply in a circle is a post too.
  const messages = new Map([...posts, ...replies].map((message) => [message.id, message]));
  const causes: Cause[] = [];
  for (const message of messages.values()) {
    if (message.sender === self) causes.push(...(await listReactions(device, message)));
    else if (messages.get(message.replyTo)?.sender === self) causes.push(toCause(NotificationKind.REPLY, message));
    else if (listMentions(message.content.text).includes(self)) causes.push(toCause(NotificationKind.MENTION, message));
  }
  return causes;
}

/** Finds the event behind each reaction that others have on a message now. */
async function listReactions(device: MessageDevice, message: Message): Promise<Cause[]> {
  const reactions = message.reactions.filter(({ person }) => person !== device.did);
  if (reactions.length === 0) return [];
  const rows = await (await device.getDatabase()).getAllFromIndex("events", "target", message.id);
  const ordered = rows.map(({ record }) => record).sort((a, b) => Number(a.sequence - b.sequence));
  const latest = new Map<string, (typeof ordered)[number]>();
  for (const record of ordered) {
    const { sender, action } = decodeEvent(record);
    if (action.case === "react") latest.set(sender, record);
  }
  return reactions.flatMap(({ person: actor, emoji }) => {
    const record = latest.get(actor);
    if (!record) return [];
    const { id, conversation, sequence } = record;
    return { id, kind: NotificationKind.REACTION, actor, message, emoji, conversation, sequence };
  });
}

function toCause(kind: NotificationKind, message: Message): Cause {
  const { id, sender: actor, conversation, sequence } = message;
  return { id, kind, actor, message, conversation, sequence };
}

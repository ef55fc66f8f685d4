// Derives notifications from what this browser has decrypted. It mirrors Vivim.Devices/PrivateNotifications.cs.
import { requireSession } from "../device/device.ts";
import { publish } from "../device/tabs.ts";
import { CircleRole } from "../gen/vivim/v1/circle_pb.js";
import { NotificationKind } from "../gen/vivim/v1/social_pb.js";
import { readRecord } from "./database.ts";
import { isInvitation } from "./events/system-messages.ts";
import type { Message } from "./events/view.ts";
import { type Conversation, findLast, isCountedUnread, listReplies } from "./history.ts";
import { changeSet, commit, getDatabase } from "./store.ts";
import type { PrivateNotification } from "./summary.ts";

const MAX_READ_MARKS = 10_000;

/** Lists the open invitations, and the replies to the user in the threads of some posts, newest first. */
export async function listNotifications(
  conversations: Conversation[],
  posts: Message[],
): Promise<PrivateNotification[]> {
  const self = requireSession().did;
  const invited = conversations.filter(({ role }) => role === CircleRole.INVITED);
  const invitations = await Promise.all(invited.map(({ id }) => findLast(id, (one) => isInvitation(one, self))));
  const replies = await listReplies(posts.map(({ id }) => id));
  const own = new Set([...posts, ...replies].filter(({ sender }) => sender === self).map(({ id }) => id));
  const read = new Set(await readRecord(await getDatabase(), "readNotifications"));
  const unreadChats = new Set(conversations.filter(isCountedUnread).map(({ id }) => id));
  return [...invitations, ...replies.filter(({ sender, replyTo }) => sender !== self && own.has(replyTo))]
    .filter((message) => message !== undefined)
    .sort((a, b) => Number(b.sequence - a.sequence))
    .map(({ id, conversation, sender, replyTo, sequence }) => ({
      id,
      kind: replyTo ? NotificationKind.REPLY : NotificationKind.CIRCLE_INVITATION,
      actor: sender,
      timeMs: sequence / 1_000n,
      isRead: read.has(id),
      isInUnreadChat: unreadChats.has(conversation),
    }));
}

/** Marks some messages' notifications as read in this browser. */
export async function markNotificationsRead(ids: string[]): Promise<void> {
  await commit(changeSet("readNotifications", (read) => [...read, ...ids].slice(-MAX_READ_MARKS)));
  publish("messagesChanged", null);
}

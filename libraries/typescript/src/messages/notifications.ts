// Derives notifications from what this device has decrypted. It mirrors
// libraries/Vivim.Devices/PrivateNotifications.cs.
import { CircleRole } from "../gen/vivim/v1/circle_pb.js";
import { NotificationKind } from "../gen/vivim/v1/social_pb.js";
import { readRecord } from "./database.ts";
import type { MessageDevice } from "./device.ts";
import { isInvitation } from "./events/system-messages.ts";
import type { Message } from "./events/view.ts";
import { type Conversation, findLast, isCountedUnread, listReplies } from "./history.ts";
import { changeSet } from "./store.ts";

/** An open invitation to a circle, or a reply in a private post's thread. `id` names its message. */
export type PrivateNotification = {
  id: string;
  kind: NotificationKind;
  actor: string;
  timeMs: bigint;
  isRead: boolean;
  /** Its conversation counts as unread. */
  isInUnreadChat: boolean;
};

const MAX_READ_MARKS = 10_000;

/** Lists the open invitations, and the replies to the user in the threads of some posts, newest first. */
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
  const replies = await listReplies(
    device,
    posts.map(({ id }) => id),
  );
  const own = new Set([...posts, ...replies].filter(({ sender }) => sender === self).map(({ id }) => id));
  const read = new Set(await readRecord(await device.getDatabase(), "readNotifications"));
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

/** Marks some messages' notifications as read in this device. */
export async function markNotificationsRead(device: MessageDevice, ids: string[]): Promise<void> {
  await device.commit(changeSet("readNotifications", (read) => [...read, ...ids].slice(-MAX_READ_MARKS)));
  device.host.publish("messagesChanged", null);
}

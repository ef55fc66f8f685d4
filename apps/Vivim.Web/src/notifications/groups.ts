// Reactions, reposts and follows say little each, so they share a row.
import type { PrivateNotification } from "@vivim/client/internal/messages/notifications.ts";
import { type Notification, NotificationKind } from "@vivim/client/protos/social_pb.js";

/** One row: its notifications, newest first. */
export type Group<T> = [T, ...T[]];

const MAX_SPAN_MS = 48n * 3_600_000n;

/** Groups a list that begins with the newest. A group stands where its newest member does, so a later page moves nothing. */
export function groupNotifications(notifications: Notification[]): Group<Notification>[] {
  return groupBy(notifications, getPublicKey);
}

/** The same for the notifications that this browser has derived. */
export function groupPrivateNotifications(notifications: PrivateNotification[]): Group<PrivateNotification>[] {
  return groupBy(notifications, ({ id, kind, message, isRead }) =>
    kind === NotificationKind.REACTION ? `${message.id} ${isRead}` : id,
  );
}

function groupBy<T extends { timeMs: bigint }>(notifications: T[], getKey: (one: T) => string): Group<T>[] {
  const groups: Group<T>[] = [];
  const open = new Map<string, Group<T>>();
  for (const one of notifications) {
    const key = getKey(one);
    const group = open.get(key);
    if (group && group[0].timeMs - one.timeMs <= MAX_SPAN_MS) {
      group.push(one);
    } else {
      const created: Group<T> = [one];
      groups.push(created);
      open.set(key, created);
    }
  }
  return groups;
}

/** What is new stays apart from what has been read. */
function getPublicKey({ cursor, kind, post, reposted, isRead }: Notification): string {
  if (kind === NotificationKind.REACTION || kind === NotificationKind.FOLLOW) return `${kind} ${post} ${isRead}`;
  return reposted ? `repost ${reposted} ${isRead}` : cursor;
}

import assert from "node:assert/strict";
import { test } from "node:test";
import { type Notification, NotificationKind } from "@vivim/client/protos/social_pb.js";
import { groupNotifications } from "../src/notifications/groups.ts";

const { REACTION, REPLY, FOLLOW, QUOTE } = NotificationKind;

test("only the same kind, post, read mark and two days make a group", () => {
  const rows: [kind: NotificationKind, post: string, hoursAgo: number, more?: Partial<Notification>][] = [
    [REACTION, "a", 0, { isRead: false }],
    [REACTION, "a", 1],
    [FOLLOW, "", 2],
    [REACTION, "b", 3],
    [REPLY, "c", 4],
    [QUOTE, "d", 5, { reposted: "a" }],
    [QUOTE, "e", 6],
    [QUOTE, "f", 7, { reposted: "a" }],
    [REACTION, "a", 49],
    [FOLLOW, "", 51],
  ];
  const list = rows.map(([kind, post, hoursAgo, more], index) => {
    const timeMs = BigInt(100 - hoursAgo) * 3_600_000n;
    return { cursor: `${index}`, kind, post, reposted: "", isRead: true, timeMs, ...more } as Notification;
  });

  const groups = groupNotifications(list).map((group) => group.map(({ cursor }) => cursor).join());

  assert.deepEqual(groups, ["0", "1,8", "2", "3", "4", "5,7", "6", "9"]);
});

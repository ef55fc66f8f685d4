import type { FeedPost } from "../gen/vivim/v1/social_pb.js";
import type { Content } from "../device/database.ts";
import type { PendingEntry } from "../outbox/pending.ts";
import { toHex } from "../protocol/encoding.ts";

/** What a post will be once the user's pending actions are on the chain. */
export type PendingChanges = {
  ownReaction: string;
  reactions: { emoji: string; count: number }[];
  edit?: Content;
  isDeleted: boolean;
};

/** Applies pending actions to a post. The result is the same if the node's answer already includes some of them. */
export function applyPending(post: FeedPost, entries: PendingEntry[]): PendingChanges {
  let { ownReaction, isDeleted } = post;
  let edit: Content | undefined;
  for (const { action, entry } of entries) {
    if (!action.value || !("post" in action.value) || toHex(action.value.post) !== post.id) continue;
    if (action.case === "react") ownReaction = action.value.emoji;
    if (action.case === "unreact") ownReaction = "";
    if (action.case === "editPost") edit = entry.content;
    if (action.case === "deletePost") isDeleted = true;
  }

  const counts = new Map(post.reactions.map(({ emoji, count }) => [emoji, count]));
  if (post.ownReaction) counts.set(post.ownReaction, (counts.get(post.ownReaction) ?? 1) - 1);
  if (ownReaction) counts.set(ownReaction, (counts.get(ownReaction) ?? 0) + 1);
  const reactions = [...counts].map(([emoji, count]) => ({ emoji, count })).filter(({ count }) => count > 0);
  return { ownReaction, reactions, edit, isDeleted };
}

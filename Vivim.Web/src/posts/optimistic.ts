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

/** Whether two reactions are equal. Keyboards differ in the variation selectors that they add to an emoji. */
export function isSameEmoji(a: string, b: string): boolean {
  const bare = (emoji: string) => emoji.replace(/[\ufe0e\ufe0f]/g, "") || emoji;
  return bare(a) === bare(b);
}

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

  const counts = new Map<string, number>();
  function add(emoji: string, change: number): void {
    const spelling = [...counts.keys()].find((known) => isSameEmoji(known, emoji)) ?? emoji;
    // The node lists only the most frequent reactions, so the user's own may be missing.
    counts.set(spelling, Math.max(0, (counts.get(spelling) ?? 0) + change));
  }
  for (const { emoji, count } of post.reactions) add(emoji, count);
  if (post.ownReaction) add(post.ownReaction, -1);
  if (ownReaction) add(ownReaction, 1);
  const reactions = [...counts].map(([emoji, count]) => ({ emoji, count })).filter(({ count }) => count > 0);
  return { ownReaction, reactions, edit, isDeleted };
}

import { toHex } from "@vivim/client/internal/protocol/encoding.ts";
import type { Content } from "@vivim/client/internal/transactions/entry.ts";
import type { FeedPost } from "@vivim/client/protos/social_pb.js";
import type { PendingEntry } from "../outbox/pending.ts";

/** What a post will be once the user's pending actions are on the chain. */
export type PendingChanges = {
  ownReaction: string;
  reactions: { emoji: string; count: number }[];
  edit?: Content;
  isDeleted: boolean;
  isReposted: boolean;
  reposts: number;
  /** The key of the repost in the outbox, while it waits there. */
  repostEntry?: number;
  isHidden: boolean;
};

/** Whether two reactions are equal. Keyboards differ in the variation selectors that they add to an emoji. */
export function isSameEmoji(a: string, b: string): boolean {
  const bare = (emoji: string) => emoji.replace(/[\ufe0e\ufe0f]/g, "") || emoji;
  return bare(a) === bare(b);
}

/** Applies pending actions to a post. The result is the same if the node's answer already includes some of them. */
export function applyPending(post: FeedPost, entries: PendingEntry[]): PendingChanges {
  let { ownReaction, isDeleted, isHidden } = post;
  let edit: Content | undefined;
  let isReposted = post.ownRepost !== "";
  let repostEntry: number | undefined;
  for (const { id, action, entry } of entries) {
    if (action.case === "repost" && toHex(action.value.post) === post.id) {
      isReposted = true;
      repostEntry = id;
    }
    if (action.case === "deletePost" && toHex(action.value.post) === post.ownRepost) isReposted = false;
    if ((action.case === "hideReply" || action.case === "unhideReply") && toHex(action.value.reply) === post.id) {
      isHidden = action.case === "hideReply";
    }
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
  const reposts = Math.max(0, post.reposts - Number(post.ownRepost !== "")) + Number(isReposted);
  return { ownReaction, reactions, edit, isDeleted, isReposted, reposts, repostEntry, isHidden };
}

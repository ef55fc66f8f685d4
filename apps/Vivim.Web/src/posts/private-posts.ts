// Merges the posts that this browser has decrypted into the node's feeds.
import { FeedKind } from "@vivim/client/protos/social_pb.js";
import { useStore } from "../device/store.ts";
import { privatePosts } from "../messages/summary.ts";
import { matchesQuery } from "../search/query.ts";
import type { PostRef } from "./queries.ts";

/** One row of a feed. */
export type FeedRow = { id: string; isPrivate?: boolean };

/** Each private post goes before the first public one that is older. Those beyond the loaded pages wait for them. */
export function useMergedRows(kind: FeedKind, subject: string, posts: PostRef[], isComplete: boolean): FeedRow[] {
  const waiting = useStore(privatePosts).filter(({ author, text }) => {
    if (kind === FeedKind.SEARCH) return matchesQuery(subject, author, text);
    if (kind === FeedKind.TAG) return matchesQuery(`#${subject}`, author, text);
    return kind === FeedKind.HOME || (kind === FeedKind.PROFILE && author === subject);
  });
  const takeFrom = (timeMs: bigint) =>
    waiting
      .splice(0, waiting.findLastIndex((post) => post.timeMs >= timeMs) + 1)
      .map(({ id }) => ({ id, isPrivate: true }));
  return [...posts.flatMap((post) => [...takeFrom(post.timeMs), post]), ...(isComplete ? takeFrom(0n) : [])];
}

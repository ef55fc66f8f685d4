import type { PostRef } from "./queries.ts";

/**
 * Leaves out what would show a post twice. The first of them stays, so that a later page moves nothing.
 * `isWanted` says whose reposts the feed shows at all.
 */
export function dropRepeats(posts: PostRef[], isWanted: (reposter: string) => boolean): PostRef[] {
  const shown = new Set<string>();
  return posts.filter(({ id, author, isRepost, original: reposted }) => {
    const original = reposted?.id ?? id;
    if (shown.has(original) || (isRepost && !isWanted(author))) return false;
    shown.add(original);
    return true;
  });
}

import type { PostRef } from "./queries.ts";

/**
 * The hidden posts of a thread whose replies are listed below the post `id`. `posts` begins with the oldest.
 * Nothing tells where a hidden post belongs, so all of them go below the thread's first post. If `id` or its parent is
 * hidden, the user may have no way to that post, so the user's own later replies are listed here too.
 */
export function findHiddenParents(
  id: string,
  posts: Pick<PostRef, "id" | "author" | "replyTo">[],
  viewer: string | undefined,
): string[] {
  const ids = new Set(posts.map((post) => post.id));
  const index = posts.findIndex((post) => post.id === id);
  const parent = posts[index]?.replyTo;
  if (parent && ids.has(parent)) return [];
  const replies = parent === "" ? posts : posts.slice(index + 1).filter(({ author }) => author === viewer);
  const parents = new Set(replies.map(({ replyTo }) => replyTo));
  return [...parents].filter((one) => one && one !== id && one !== parent && !ids.has(one));
}

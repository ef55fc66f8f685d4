// Each post is cached once, by its id. Lists refer to it, so a change shows in all of them and reorders none.
import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { batchCalls } from "@vivim/client/internal/node/batch.ts";
import { FeedKind, type FeedPost } from "@vivim/client/protos/social_pb.js";
import { social } from "../node/clients.ts";
import { getMinHeight } from "../node/height.ts";
import { queryClient } from "../node/query-client.ts";

/** What decides a post's place in a list. */
export type PostRef = Pick<FeedPost, "id" | "cursor" | "author" | "replyTo" | "timeMs" | "isRepost" | "original">;

/** One page of a feed. `firstCursor` is that of the first post that the node has listed. */
export type PostPage = { posts: PostRef[]; firstCursor: string; nextPageToken: string };

const FEED_PAGE_SIZE = 20;
const THREAD_PAGE_SIZE = 50;
const MISSING_TEXT_POLL_MS = 10_000;

const getPosts = batchCalls(50, (ids: string[]) => social.batchGetPosts({ ids, minHeight: getMinHeight() }));

/** A post as the node shows it. Null if it is unknown, or hidden from the user. */
export function usePost(id: string): UseQueryResult<FeedPost | null> {
  return useQuery({
    queryKey: ["post", id],
    async queryFn() {
      const { posts } = await getPosts(id);
      const post = posts.find((one) => one.id === id);
      if (post?.original) queryClient.setQueryData(["post", post.original.id], post.original);
      return post ?? null;
    },
    refetchInterval: ({ state: { data } }) => (data?.missing && !data.isDeleted ? MISSING_TEXT_POLL_MS : false),
  });
}

/** Fetches one page of a feed, and caches its posts. */
export async function fetchPosts(
  feed: FeedKind,
  subject: string,
  pageToken: string,
  signal: AbortSignal,
): Promise<PostPage> {
  const pageSize = feed === FeedKind.THREAD ? THREAD_PAGE_SIZE : FEED_PAGE_SIZE;
  const request = { feed, subject, pageToken, pageSize, minHeight: getMinHeight() };
  const { posts, nextPageToken } = await social.listPosts(request, { signal });
  for (const post of posts.flatMap((one) => [one.original ?? [], one].flat()))
    queryClient.setQueryData(["post", post.id], post);
  return { posts, firstCursor: posts[0]?.cursor ?? "", nextPageToken };
}

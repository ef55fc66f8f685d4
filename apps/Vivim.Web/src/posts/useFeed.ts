// A feed changes only at the user's wish. A second query watches its first page for newer posts.
import { type InfiniteData, useInfiniteQuery, type UseInfiniteQueryResult, useQuery } from "@tanstack/react-query";
import { isLater } from "@vivim/client/internal/node/cursor.ts";
import { FeedKind } from "@vivim/client/protos/social_pb.js";
import { getViewer } from "../device/device.ts";
import { PAGING } from "../node/paging.ts";
import { queryClient } from "../node/query-client.ts";
import { fetchPosts, type PostPage, type PostRef } from "./queries.ts";
import { dropRepeats } from "./reposts.ts";

type Pages = InfiniteData<PostPage>;

/** The posts that are shown, and the newer ones that wait for `showNewer`. */
export type FeedState = {
  query: UseInfiniteQueryResult<Pages>;
  posts: PostRef[];
  newer: PostRef[];
  showNewer: () => void;
};

/** Loads a feed that begins with its newest post. */
export function useFeed(kind: FeedKind, subject: string): FeedState {
  const queryKey = ["feed", kind, subject];
  const isLive = kind !== FeedKind.SEARCH;
  const query = useInfiniteQuery({
    queryKey,
    queryFn: ({ pageParam, signal }) => fetchPosts(kind, subject, pageParam, signal),
    ...PAGING,
    staleTime: isLive ? Infinity : 0,
  });
  const { data: head } = useQuery({
    queryKey: ["feed-head", kind, subject],
    async queryFn({ signal }) {
      const page = await fetchPosts(kind, subject, "", signal);
      queryClient.setQueryData<Pages>(queryKey, (shown) => shown && addOwnPosts(shown, page));
      return page;
    },
    enabled: isLive && query.data !== undefined,
    staleTime: 0,
  });

  function showNewer(): void {
    // A page that is still loading would bring the old list back.
    void queryClient.cancelQueries({ queryKey });
    queryClient.setQueryData<Pages>(queryKey, head && { pages: [head], pageParams: [""] });
  }

  const [first] = query.data?.pages ?? [];
  const posts = query.data?.pages.flatMap((page) => page.posts) ?? [];
  const newer = first && head ? findNewer(first, head) : [];
  // The public feed has every original, and one's own repost would only move a post that is being read.
  const isWanted = (reposter: string) =>
    kind === FeedKind.PROFILE || (kind === FeedKind.HOME && reposter !== getViewer());
  return { query, posts: dropRepeats(posts, isWanted), newer: dropRepeats(newer, isWanted), showNewer };
}

function findNewer(first: PostPage, head: PostPage): PostRef[] {
  return head.posts.filter(
    ({ id, cursor }) => isLater(cursor, first.firstCursor) && !first.posts.some((post) => post.id === id),
  );
}

/** The user's own posts do not wait. Returns undefined if there are none. */
function addOwnPosts(shown: Pages, head: PostPage): Pages | undefined {
  const [first, ...rest] = shown.pages;
  if (!first) return undefined;
  const own = findNewer(first, head).filter(({ author }) => author === getViewer());
  return own.length > 0 ? { ...shown, pages: [{ ...first, posts: [...own, ...first.posts] }, ...rest] } : undefined;
}

import { ArrowUp } from "lucide-react";
import type { ReactNode } from "react";
import { showPageStart } from "../app/navigation.ts";
import { getViewer } from "../device/device.ts";
import { FeedKind } from "../gen/vivim/v1/social_pb.js";
import { Avatar } from "../people/Avatar.tsx";
import { Button } from "../ui/button.tsx";
import { LoadMore, QueryFallback } from "../ui/list.tsx";
import { PendingPost, usePendingPosts } from "./PendingPost.tsx";
import { Post } from "./Post.tsx";
import { useFeed } from "./useFeed.ts";

type Props = { kind: FeedKind; subject?: string; empty: ReactNode };

/** A list of posts, newest first. Other people's new posts wait behind a button, so that it never jumps. */
export function Feed({ kind, subject = "", empty }: Props): ReactNode {
  const { query, posts, newer, showNewer } = useFeed(kind, subject);
  const unsent = usePendingPosts(posts);
  const hasOwnPosts = kind === FeedKind.PROFILE ? subject === getViewer() : kind !== FeedKind.SEARCH;
  const pending = hasOwnPosts ? unsent.toReversed() : [];
  const newAuthors = [...new Set(newer.map(({ author }) => author))].slice(0, 3);

  function handleShowNewer(): void {
    showNewer();
    showPageStart();
  }

  return (
    <div>
      <div role="status" className="sticky top-14 z-10 flex h-0 justify-center">
        {newer.length > 0 && (
          <Button className="mt-3 px-4 shadow-lg motion-safe:animate-appear" onClick={handleShowNewer}>
            <ArrowUp />
            <span className="flex -space-x-1.5">
              {newAuthors.map((did) => (
                <Avatar key={did} did={did} className="size-6 ring-2 ring-primary" />
              ))}
            </span>
            Show new posts
          </Button>
        )}
      </div>
      {pending.map((post) => (
        <PendingPost key={post.id} pending={post} />
      ))}
      {posts.map(({ id }) => (
        <Post key={id} id={id} />
      ))}
      {!query.data && <QueryFallback query={query} />}
      {query.data && !query.hasNextPage && posts.length + pending.length === 0 && empty}
      <LoadMore query={query} />
    </div>
  );
}

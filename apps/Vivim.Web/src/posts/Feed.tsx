import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { FeedKind } from "@vivim/client/protos/social_pb.js";
import { ArrowUp } from "lucide-react";
import { lazy, type ReactNode, Suspense } from "react";
import { showPageStart } from "../app/navigation.ts";
import { getViewer } from "../device/device.ts";
import { useIsReadingPrivate } from "../messages/summary.ts";
import { Avatar } from "../people/Avatar.tsx";
import { Button } from "../ui/button.tsx";
import { LoadMore, QueryFallback } from "../ui/list.tsx";
import { PendingPost, usePendingPosts } from "./PendingPost.tsx";
import { Post } from "./Post.tsx";
import { useMergedRows } from "./private-posts.ts";
import { useFeed } from "./useFeed.ts";

const PrivatePost = lazy(() => import("../chat/PrivatePost.tsx").catch(throwLoadError));

type Props = { kind: FeedKind; subject?: string; empty: ReactNode };

/** A list of posts, newest first. Other people's new posts wait behind a button, so that it never jumps. */
export function Feed({ kind, subject = "", empty }: Props): ReactNode {
  const { query, posts, newer, showNewer } = useFeed(kind, subject);
  const rows = useMergedRows(kind, subject, posts, query.data !== undefined && !query.hasNextPage);
  const isReadingPrivate = useIsReadingPrivate();
  const unsent = usePendingPosts(posts);
  const hasOwnPosts =
    kind === FeedKind.PROFILE ? subject === getViewer() : kind === FeedKind.HOME || kind === FeedKind.PUBLIC;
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
      {rows.map(({ id, isPrivate }) => (
        <Suspense key={id}>{isPrivate ? <PrivatePost id={id} /> : <Post id={id} />}</Suspense>
      ))}
      {!query.data && <QueryFallback query={query} />}
      {query.data && !query.hasNextPage && rows.length + pending.length === 0 && !isReadingPrivate && empty}
      <LoadMore query={query} />
    </div>
  );
}

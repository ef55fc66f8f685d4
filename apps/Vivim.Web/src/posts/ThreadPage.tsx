import { useInfiniteQuery } from "@tanstack/react-query";
import { getReason } from "@vivim/client/internal/node/errors.ts";
import { FeedKind } from "@vivim/client/protos/social_pb.js";
import { MessageCircleOff } from "lucide-react";
import type { ReactNode } from "react";
import { Link, Redirect } from "wouter";
import { Page } from "../app/Page.tsx";
import { getViewer } from "../device/device.ts";
import { PAGING } from "../node/paging.ts";
import { formatPerson } from "../people/known-names.ts";
import { EmptyState, LoadMore, QueryFallback } from "../ui/list.tsx";
import { PendingPost, type UnsentPost, usePendingPosts } from "./PendingPost.tsx";
import { Post } from "./Post.tsx";
import { findHiddenParents } from "./hidden-parents.ts";
import { fetchPosts, type PostRef, usePost } from "./queries.ts";

/** Beyond these limits a link leads on, so that the selected post stays in sight and replies stay wide enough. */
const MAX_ANCESTORS = 4;
const MAX_DEPTH = 3;

const MORE_LINK = "block px-4 py-2.5 text-sm font-medium text-primary -outline-offset-2 hover:underline";

type Thread = { replies: Map<string, PostRef[]>; pending: UnsentPost[] };

/** A post below its ancestors and above its nested replies. */
export function ThreadPage({ id }: { id: string }): ReactNode {
  const { data: post } = usePost(id);
  const query = useInfiniteQuery({
    queryKey: ["thread", id],
    queryFn: ({ pageParam, signal }) => fetchPosts(FeedKind.THREAD, id, pageParam, signal),
    ...PAGING,
    staleTime: 0,
  });
  const posts = query.data?.pages.flatMap((page) => page.posts) ?? [];
  const thread = { replies: Map.groupBy(posts, ({ replyTo }) => replyTo), pending: usePendingPosts(posts) };

  if (post?.isRepost) return <Redirect to={`/post/${post.original?.id ?? post.quote}`} replace />;
  if (getReason(query.error) === "POST_NOT_FOUND") {
    return (
      <Page title="Thread" hasBack>
        <EmptyState icon={MessageCircleOff} title="This chain has no such post" />
      </Page>
    );
  }
  const hiddenParents = post === undefined ? [] : findHiddenParents(id, posts, getViewer());
  return (
    <Page
      title="Thread"
      documentTitle={post ? `Post by ${formatPerson({ did: post.author, name: post.authorName })}` : undefined}
      hasBack
    >
      {post?.replyTo && <Ancestor id={post.replyTo} distance={1} />}
      {post !== undefined && <Post id={id} variant="selected" />}
      <ul aria-label="Replies" className="*:border-b">
        <Replies parent={id} thread={thread} depth={1} />
        {hiddenParents.map((parent) => (
          <Branch key={parent} id={parent} thread={thread} depth={1} />
        ))}
      </ul>
      {!query.data && <QueryFallback query={query} rows={2} />}
      <LoadMore query={query} />
    </Page>
  );
}

function Ancestor({ id, distance }: { id: string; distance: number }): ReactNode {
  const { data: post } = usePost(id);
  if (distance > MAX_ANCESTORS)
    return (
      <Link href={`/post/${id}`} className={MORE_LINK}>
        Show earlier posts
      </Link>
    );
  return (
    <>
      {post?.replyTo && <Ancestor id={post.replyTo} distance={distance + 1} />}
      <Post id={id} variant="ancestor" />
    </>
  );
}

function Replies({ parent, thread, depth }: { parent: string; thread: Thread; depth: number }): ReactNode {
  const replies = thread.replies.get(parent) ?? [];
  const pending = thread.pending.filter(({ replyTo }) => replyTo === parent);
  return (
    <>
      {depth <= MAX_DEPTH && replies.map(({ id }) => <Branch key={id} id={id} thread={thread} depth={depth} />)}
      {depth > MAX_DEPTH && replies.length > 0 && (
        <li>
          <Link href={`/post/${parent}`} className={MORE_LINK}>
            Continue this thread
          </Link>
        </li>
      )}
      {pending.map((post) => (
        <li key={post.id}>
          <PendingPost pending={post} isInThread />
        </li>
      ))}
    </>
  );
}

function Branch({ id, thread, depth }: { id: string; thread: Thread; depth: number }): ReactNode {
  return (
    <li>
      <Post id={id} variant="reply" />
      <ul className="ms-4 mb-2 border-s-2 empty:hidden sm:ms-7.75">
        <Replies parent={id} thread={thread} depth={depth + 1} />
      </ul>
    </li>
  );
}

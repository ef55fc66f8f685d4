// What a post in a feed and a quoted post have in common.
import type { Content } from "@vivim/client/internal/transactions/entry.ts";
import type { FeedPost } from "@vivim/client/protos/social_pb.js";
import type { MouseEvent, ReactNode } from "react";
import { Link } from "wouter";
import { navigate } from "wouter/use-browser-location";
import { createStore, useStore } from "../device/store.ts";
import { clock } from "../node/clock.ts";
import { NameLink } from "../people/Name.tsx";
import { formatAge, formatDateTime } from "../text/format.ts";
import { excerpt } from "../text/plain.ts";
import { Alert } from "../ui/alert.tsx";
import { PostContent } from "./PostContent.tsx";
import type { Verification } from "./verification.ts";

const deviceTime = createStore(Date.now());
setInterval(() => deviceTime.set(Date.now()), 30_000);

type AuthorProps = { post: FeedPost; isStacked?: boolean; children?: ReactNode };

/**
 * A post's author, the AI client that has signed it, if any, and then `children`.
 * The row around them must wrap if there is a client.
 */
export function PostAuthor({ post, isStacked, children }: AuthorProps): ReactNode {
  const name = <NameLink did={post.author} name={post.authorName} isAgent={post.authorIsAgent} isStacked={isStacked} />;
  if (!post.through)
    return (
      <>
        {name}
        {children}
      </>
    );
  return (
    <>
      <span className="flex min-w-0 items-baseline-last">
        {name}
        <span className="text-sm text-muted-foreground">,</span>
      </span>{" "}
      <span className="flex min-w-0 items-baseline gap-1">
        <span title="An AI client posted this for its author" className="truncate text-sm text-muted-foreground">
          through <bdi>{excerpt(post.through)}</bdi>
        </span>
        {children}
      </span>
    </>
  );
}

/** A post's age, as the link to its thread. */
export function PostTime({ post }: { post: FeedPost }): ReactNode {
  const age = formatAge(Number(post.timeMs), clock.toNodeTime(useStore(deviceTime)));
  return (
    <Link
      href={`/post/${post.id}`}
      title={formatDateTime(post.timeMs)}
      className="shrink-0 text-sm text-muted-foreground hover:underline"
    >
      <span className="sr-only">Open thread </span>· {age}
      {post.edits > 0 && " · edited"}
    </Link>
  );
}

/** Opens a post's thread on a click that meant nothing else. */
export function openThread(event: MouseEvent, id: string): void {
  // React also bubbles the clicks of dialogs and menus, which lie elsewhere in the document.
  const isOnCard =
    (event.target as Element).closest("a, button, audio, video, blockquote, article") === event.currentTarget;
  if (isOnCard && !getSelection()?.toString()) navigate(`/post/${id}`);
}

type BodyProps = {
  post: FeedPost;
  verification: Verification;
  edit?: Content;
  textClassName?: string;
  children?: ReactNode;
};

/** A post's text and files, followed by `children`. A wrong post shows none of them, and one with a warning asks first. */
export function PostBody({ post, verification, edit, textClassName, children }: BodyProps): ReactNode {
  if (verification.state === "wrong")
    return (
      <Alert variant="destructive" role="note">
        This post is hidden. {verification.reason}
      </Alert>
    );
  if (post.missing)
    return <p className="text-muted-foreground italic">This node has not received the text of this post yet.</p>;
  return (
    <PostContent
      content={edit ?? { ...post, warning: post.contentWarning }}
      labels={post.warnings}
      textClassName={textClassName}
    >
      {children}
    </PostContent>
  );
}

/** Says why a post is not there. */
export function describeAbsence(post: FeedPost | null): string {
  return post
    ? "This post has been deleted."
    : "This post is unknown here, taken down, or hidden by a mute, a block, a label or its thread's author. Its account may be deleted.";
}

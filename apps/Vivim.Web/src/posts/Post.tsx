import type { FeedPost } from "@vivim/client/protos/social_pb.js";
import { ReplyLimit } from "@vivim/client/protos/transaction_pb.js";
import { EyeOff, MessageCircleOff, Repeat2, Reply } from "lucide-react";
import { memo, type ReactNode } from "react";
import { getViewer } from "../device/device.ts";
import { usePendingEntries } from "../outbox/pending.ts";
import { AvatarLink } from "../people/Avatar.tsx";
import { NameLink } from "../people/Name.tsx";
import { formatDateTime } from "../text/format.ts";
import { cn } from "../ui/cn.ts";
import { QueryFallback } from "../ui/list.tsx";
import { PostActions } from "./PostActions.tsx";
import { describeAbsence, openThread, PostAuthor, PostBody, PostTime } from "./PostParts.tsx";
import { QuotedPost } from "./QuotedPost.tsx";
import { applyPending, type PendingChanges } from "./optimistic.ts";
import { usePost } from "./queries.ts";
import { describeLimit } from "./reply-limits.ts";
import { useVerification } from "./verification.ts";

/** In a thread, the `selected` post stands below its ancestors and above its replies. */
type Variant = "feed" | "ancestor" | "selected" | "reply";

/** A post with its actions. A deleted or hidden one leaves a feed, but keeps its place in a thread. */
export const Post = memo(function Post({ id, variant = "feed" }: { id: string; variant?: Variant }): ReactNode {
  const query = usePost(id);
  const entries = usePendingEntries();
  const post = query.data;
  if (post === undefined) return <QueryFallback query={query} rows={1} />;
  const changes = post && applyPending(post, entries);
  if (post?.isRepost && variant === "feed")
    return post.original && !changes?.isDeleted && <Repost post={post} originalId={post.original.id} />;
  if (post && changes && !changes.isDeleted) return <PostCard post={post} changes={changes} variant={variant} />;
  return (
    variant !== "feed" && (
      <p className="m-3 rounded-xl bg-muted p-3 text-sm text-muted-foreground">{describeAbsence(post)}</p>
    )
  );
});

/** The original, below the name of who has reposted it. It leaves the feed with the original. */
function Repost({ post, originalId }: { post: FeedPost; originalId: string }): ReactNode {
  const verification = useVerification(post);
  // The original came with the repost. It is read from the cache, where a reaction or an edit changes it.
  const query = usePost(originalId);
  const entries = usePendingEntries();
  const original = query.data;
  if (original === undefined) return <QueryFallback query={query} rows={1} />;
  const changes = original && applyPending(original, entries);
  if (!original || !changes || changes.isDeleted || verification.state === "wrong") return null;
  return (
    <div data-post={post.id}>
      <Remark icon={<Repeat2 />} className="-mb-2 whitespace-nowrap ps-11 pe-4 pt-2">
        Reposted by <NameLink did={post.author} name={post.authorName} isAgent={post.authorIsAgent} />
      </Remark>
      <PostCard post={original} changes={changes} variant="feed" />
    </div>
  );
}

function Remark({
  icon,
  className,
  children,
}: {
  icon: ReactNode;
  className?: string;
  children: ReactNode;
}): ReactNode {
  return (
    <div
      className={cn(
        "mb-0.5 flex items-center gap-1 text-sm text-muted-foreground [&_bdi]:font-medium [&>svg]:size-3.5 [&>svg]:shrink-0",
        className,
      )}
    >
      {icon}
      {children}
    </div>
  );
}

function PostCard({
  post,
  changes,
  variant,
}: {
  post: FeedPost;
  changes: PendingChanges;
  variant: Variant;
}): ReactNode {
  const verification = useVerification(post);
  const actions = <PostActions post={post} changes={changes} verification={verification} />;
  const body = (
    <PostBody
      post={post}
      verification={verification}
      edit={changes.edit}
      textClassName={cn(variant === "selected" && "line-clamp-none overflow-hidden text-lg leading-snug")}
    >
      {post.quote && <QuotedPost id={post.quote} />}
    </PostBody>
  );
  const hiddenRemark = changes.isHidden && (
    <Remark icon={<EyeOff />}>
      {post.author === getViewer() ? "The thread's author has hidden this reply" : "You have hidden this reply"}
    </Remark>
  );

  if (variant === "selected") {
    return (
      <article aria-current data-post={post.id} className="border-b px-4 pt-3 pb-1.5">
        <div className="mb-3 flex items-center gap-3">
          <AvatarLink did={post.author} />
          <div className="flex min-w-0 flex-wrap items-baseline-last gap-x-1">
            <PostAuthor post={post} isStacked />
          </div>
        </div>
        {hiddenRemark}
        {body}
        <div className="border-b py-3 text-sm text-muted-foreground">
          {formatDateTime(post.timeMs)}
          {post.edits > 0 && " · edited"}
          {post.replyLimit !== ReplyLimit.NONE && (
            <Remark icon={<MessageCircleOff />}>{describeLimit(post.replyLimit)}</Remark>
          )}
        </div>
        {actions}
      </article>
    );
  }
  return (
    <article
      data-post={post.id}
      onClick={(event) => openThread(event, post.id)}
      className={cn("flex cursor-pointer gap-3 px-4 pt-3 pb-1.5 hover:bg-muted/40", variant === "feed" && "border-b")}
    >
      <div className="flex shrink-0 flex-col items-center">
        <AvatarLink did={post.author} className={cn(variant === "reply" && "size-8")} />
        {variant === "ancestor" && <span className="mt-1 -mb-3.5 w-0.5 grow bg-border" />}
      </div>
      <div className="min-w-0 grow">
        <div className={cn("mb-0.5 flex items-baseline gap-x-1", post.through && "flex-wrap")}>
          <PostAuthor post={post}>
            <PostTime post={post} />
          </PostAuthor>
        </div>
        {variant === "feed" && post.replyToAuthor && (
          <Remark icon={<Reply />} className="whitespace-nowrap">
            Reply to <NameLink did={post.replyToAuthor} />
          </Remark>
        )}
        {hiddenRemark}
        {body}
        {actions}
      </div>
    </article>
  );
}

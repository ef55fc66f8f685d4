import type { FeedPost } from "@vivim/client/protos/social_pb.js";
import type { ReactNode } from "react";
import { Avatar } from "../people/Avatar.tsx";
import { ErrorAlert } from "../ui/alert.tsx";
import { cn } from "../ui/cn.ts";
import { Skeleton } from "../ui/skeleton.tsx";
import { describeAbsence, openThread, PostAuthor, PostBody, PostTime } from "./PostParts.tsx";
import { ProofBadge } from "./ProofBadge.tsx";
import { usePost } from "./queries.ts";
import { useVerification } from "./verification.ts";

/** A post within another post, a notification or the composer. It shows a badge only if its proof has a problem. */
export function QuotedPost({ id }: { id: string }): ReactNode {
  const { data: post, error } = usePost(id);
  if (post === undefined) return error ? <ErrorAlert error={error} /> : <Skeleton className="h-20 rounded-xl" />;
  if (!post || post.isDeleted)
    return <p className="rounded-xl border p-3 text-sm text-muted-foreground">{describeAbsence(post)}</p>;
  return <Quote post={post.original ?? post} />;
}

function Quote({ post }: { post: FeedPost }): ReactNode {
  const verification = useVerification(post);
  return (
    <blockquote
      data-post={post.id}
      onClick={(event) => openThread(event, post.id)}
      className="cursor-pointer rounded-xl border p-3 hover:border-input"
    >
      <div className={cn("mb-1 flex min-h-6 items-center gap-x-1.5", post.through && "flex-wrap")}>
        <Avatar did={post.author} className="size-5" />
        <PostAuthor post={post}>
          <PostTime post={post} />
        </PostAuthor>
        {verification.state !== "verified" && verification.state !== "checking" && (
          <ProofBadge verification={verification} />
        )}
      </div>
      <PostBody post={post} verification={verification} />
    </blockquote>
  );
}

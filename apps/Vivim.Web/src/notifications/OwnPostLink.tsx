import type { ReactNode } from "react";
import { Link } from "wouter";
import { getCachedName } from "../people/queries.ts";
import { concealPost } from "../posts/content-warning.ts";
import { usePost } from "../posts/queries.ts";
import { decodeMentions } from "../text/mentions.ts";
import { excerpt } from "../text/plain.ts";

const MAX_LENGTH = 140;

/** The beginning of the user's own post, which is enough to recognize it. */
export function OwnPostLink({ id }: { id: string }): ReactNode {
  const { data: post } = usePost(id);
  const { text } = decodeMentions(post ? concealPost(post.text, post.contentWarning) : "", getCachedName);
  return (
    <Link
      href={`/post/${id}`}
      data-post={id}
      dir="auto"
      className="line-clamp-2 text-sm text-muted-foreground hover:underline"
    >
      {excerpt(text || (post?.attachments[0]?.alt ?? ""), MAX_LENGTH) || "Open the post"}
    </Link>
  );
}

import { toHex } from "@vivim/client/internal/protocol/encoding.ts";
import type { ReactNode } from "react";
import { requireSession } from "../device/device.ts";
import { EntryStatus } from "../outbox/EntryStatus.tsx";
import { type PendingEntry, useOutbox } from "../outbox/pending.ts";
import { AvatarLink } from "../people/Avatar.tsx";
import { NameLink } from "../people/Name.tsx";
import { cn } from "../ui/cn.ts";
import { PostContent } from "./PostContent.tsx";
import { QuotedPost } from "./QuotedPost.tsx";
import type { PostRef } from "./queries.ts";

/** A post in the outbox, with the ids of the posts that it refers to. */
export type UnsentPost = PendingEntry & { replyTo: string; quote: string };

/** The posts in the outbox, oldest first, except those that the node already lists in `shown`. */
export function usePendingPosts(shown: PostRef[]): UnsentPost[] {
  return useOutbox().flatMap((pending) => {
    const { action, entry } = pending;
    // The button below the original shows a repost, unless that has failed.
    if (action.case === "repost" && entry.failure !== undefined)
      return [{ ...pending, replyTo: "", quote: toHex(action.value.post) }];
    if (action.case !== "post" || shown.some(({ id }) => id === entry.signed?.id)) return [];
    return [{ ...pending, replyTo: toHex(action.value.replyTo), quote: toHex(action.value.quote) }];
  });
}

/** A post of the user that is not on the chain yet. It takes the room that the sent post will. */
export function PendingPost({ pending, isInThread }: { pending: UnsentPost; isInThread?: boolean }): ReactNode {
  const { did } = requireSession();
  const { content = { text: "", attachments: [] } } = pending.entry;
  return (
    <article className={cn("flex gap-3 px-4 pt-3 pb-1.5", !isInThread && "border-b")}>
      <AvatarLink did={did} className={cn(isInThread && "size-8")} />
      <div className="min-w-0 grow">
        <div className="mb-0.5 flex">
          <NameLink did={did} />
        </div>
        <div className="mb-1.5">
          <PostContent content={content}>{pending.quote && <QuotedPost id={pending.quote} />}</PostContent>
        </div>
        <EntryStatus pending={pending} />
      </div>
    </article>
  );
}

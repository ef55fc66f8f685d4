// A repost is a quote without a text or a file (docs/spec/social.md).
import type { Content } from "@vivim/client/internal/transactions/entry.ts";
import type { TransactionBody } from "@vivim/client/protos/transaction_pb.js";
import type { PostRef } from "./queries.ts";

/** Whether an action of the outbox is a repost. */
export function isReposting(action: TransactionBody["action"], content: Content | undefined): boolean {
  if (action.case !== "post" || action.value.quote.length === 0 || action.value.replyTo.length > 0) return false;
  return !content?.text && !content?.attachments.length;
}

/**
 * Leaves out what would show a post twice. The first of them stays, so that a later page moves nothing.
 * `isWanted` says whose reposts the feed shows at all.
 */
export function dropRepeats(posts: PostRef[], isWanted: (reposter: string) => boolean): PostRef[] {
  const shown = new Set<string>();
  return posts.filter(({ id, author, quote, isRepost }) => {
    const original = isRepost ? quote : id;
    if (shown.has(original) || (isRepost && !isWanted(author))) return false;
    shown.add(original);
    return true;
  });
}

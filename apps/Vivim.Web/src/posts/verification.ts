// Compares a post, which is the node's claim, with what the chain proves.
import { useQuery } from "@tanstack/react-query";
import { MAX_PROOF_AGE_MS, type PostVerification, verifyPost } from "@vivim/client/internal/posts/verification.ts";
import { Invalid, toHex } from "@vivim/client/internal/protocol/encoding.ts";
import type { FeedPost } from "@vivim/client/protos/social_pb.js";
import { device } from "../device/device.ts";
import { describeError } from "../node/errors.ts";
import { queryClient } from "../node/query-client.ts";

/** A post's verification as a view shows it. */
export type Verification =
  PostVerification | { state: "wrong" | "unavailable"; reason: string } | { state: "checking" };

const RECHECK_MS = 3_000;

/** Verifies a post, and does so again whenever the node changes what it claims. */
export function useVerification(post: FeedPost): Verification {
  const { id } = post;
  const { data, error } = useQuery({
    queryKey: ["verification", id, listClaims(post)],
    async queryFn(): Promise<Verification> {
      try {
        const result = await verifyPost(device.prover, post);
        if (result.state === "other-revision") void queryClient.invalidateQueries({ queryKey: ["post", id] });
        return result;
      } catch (failure) {
        if (failure instanceof Invalid) return { state: "wrong", reason: describeError(failure) };
        throw failure;
      }
    },
    staleTime: MAX_PROOF_AGE_MS,
    refetchInterval: (query) => (query.state.data?.state === "other-revision" ? RECHECK_MS : false),
  });
  return data ?? (error ? { state: "unavailable", reason: describeError(error) } : { state: "checking" });
}

/** All that `verifyPost` checks, in a form that JSON can hold. */
function listClaims(post: FeedPost): unknown[] {
  return [
    [post.id, post.author, String(post.timeMs), post.edits, post.isDeleted, post.missing],
    [post.replyTo, post.replyToAuthor, post.quote, post.mentions, post.isRepost],
    [post.text, post.language, post.contentWarning, post.tags, post.card, post.attachments],
    [toHex(post.salt), toHex(post.document), post.original && listClaims(post.original)],
  ];
}

/** Whether the user may sign anything about the post. Without a proof, the node could show it under another's id. */
export function isProven({ state }: Verification): boolean {
  return state === "verified" || state === "stale" || state === "no-text";
}

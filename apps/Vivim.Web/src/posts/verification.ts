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
  const {
    id,
    author,
    text,
    language,
    attachments,
    mentions,
    replyTo,
    replyToAuthor,
    quote,
    edits,
    isDeleted,
    missing,
  } = post;
  const claims = [
    author,
    text,
    language,
    attachments,
    mentions,
    replyTo,
    replyToAuthor,
    quote,
    edits,
    isDeleted,
    missing,
  ];
  const { data, error } = useQuery({
    queryKey: ["verification", id, String(post.timeMs), toHex(post.salt), claims],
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

/** Whether the user may sign anything about the post. Without a proof, the node could show it under another's id. */
export function isProven({ state }: Verification): boolean {
  return state === "verified" || state === "stale" || state === "no-text";
}

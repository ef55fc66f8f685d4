// Compares a post, which is the node's claim, with what the chain proves.
import { useQuery } from "@tanstack/react-query";
import { device } from "../device/device.ts";
import type { FeedPost } from "../gen/vivim/v1/social_pb.js";
import { parseCursor } from "../node/cursor.ts";
import { describeError } from "../node/errors.ts";
import { prove } from "../node/facts.ts";
import { queryClient } from "../node/query-client.ts";
import { cidOf } from "../protocol/cid.ts";
import { encodeDocument, parseDocument } from "../protocol/document.ts";
import { ensure, Invalid, toHex } from "../protocol/encoding.ts";
import type { Basis } from "../protocol/proof.ts";
import { parsePost, type PostRecord, stateKey } from "../protocol/records.ts";
import { isPostId } from "./queries.ts";

/** `stale` is as `verified`, but by a proof that is old enough to predate an edit or a deletion. */
export type Verification =
  | { state: "verified" | "stale"; record: PostRecord; basis: Basis }
  | { state: "wrong" | "unavailable"; reason: string }
  | { state: "checking" | "other-revision" | "no-text" };

/** An idle chain makes a block every 30 s, and clocks differ. */
const MAX_PROOF_AGE_MS = 5 * 60_000;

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
        const result = await verifyPost(post);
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

async function verifyPost(post: FeedPost): Promise<Verification> {
  ensure(isPostId(post.id), "the post's id is malformed");
  const { value, basis } = await prove(stateKey.post(post.id), parseCursor(post.cursor).height);
  ensure(value, "the chain has no such post");
  const record = parsePost(value);
  ensure(record.author === post.author, "the post has another author");
  ensure(record.timeMs === post.timeMs, "the post has another time");
  ensure((record.parent?.id ?? "") === post.replyTo, "the post replies to another post");
  ensure(!post.replyToAuthor || record.parent?.author === post.replyToAuthor, "the post replies to another person");
  // The feed and the proof may be of different heights.
  if (record.edits !== post.edits || record.isDeleted !== post.isDeleted) return { state: "other-revision" };
  ensure((record.quote?.id ?? "") === post.quote, "the post quotes another post");
  ensure(areEqual(record.mentions.toSorted(), post.mentions.toSorted()), "the post mentions other people");
  if (post.missing) return { state: "no-text" };
  await verifyContent(post, record);
  return { state: isStale(basis) ? "stale" : "verified", record, basis };
}

/** A mined block is already old when it becomes final. The gaps are random, so this allows thrice the mean. */
function isStale({ timeMs }: Basis): boolean {
  const { finalityDepth = 0, intervalMs = 0 } = device.genesis.work ?? {};
  return Date.now() - Number(timeMs) > MAX_PROOF_AGE_MS + 3 * (finalityDepth + 1) * intervalMs;
}

/** Rebuilds the document from the feed. Fetching it could tell the author's operator who is reading. */
async function verifyContent(post: FeedPost, { author, revision }: PostRecord): Promise<void> {
  const { salt, text, language, attachments } = post;
  const cids = attachments.map(({ cid }) => cid);
  ensure(areEqual(cids, revision.attachments), "the post has other attachments");
  const bytes = encodeDocument({ author, nonce: revision.nonce, salt, text, language, captions: attachments });
  ensure((await cidOf(new Blob([bytes]))) === revision.document, "the author wrote another text");
  // A salt of another length, or a text beyond its limit, could shift the same bytes into other fields.
  ensure(salt.length === 32 && parseDocument(bytes).text === text, "the post's document is malformed");
}

function areEqual(a: string[], b: string[]): boolean {
  return a.length === b.length && a.every((item, index) => item === b[index]);
}

// Compares a post, which is the node's claim, with what the chain proves.
import type { FeedPost } from "../gen/vivim/v1/social_pb.js";
import { parseCursor } from "../node/cursor.ts";
import type { Prover } from "../node/prover.ts";
import { cidOf } from "../protocol/cid.ts";
import { encodeDocument, parseDocument } from "../protocol/document.ts";
import { ensure } from "../protocol/encoding.ts";
import type { Genesis } from "../protocol/genesis.ts";
import type { Basis } from "../protocol/proof.ts";
import { parsePost, type PostRecord, stateKey } from "../protocol/records.ts";

/**
 * What a proof says of a post. `stale` is as `verified`, but by a proof that is old enough to predate an edit or a
 * deletion. `other-revision` means that the post was edited or deleted between the feed and the proof, and `no-text`
 * that all is proven but a text which the node does not show.
 */
export type PostVerification =
  { state: "verified" | "stale"; record: PostRecord; basis: Basis } | { state: "other-revision" | "no-text" };

/** An idle chain makes a block every 30 s, and clocks differ. */
export const MAX_PROOF_AGE_MS = 5 * 60_000;

/** Whether a text has the form of a post's id. */
export function isPostId(text: string): boolean {
  return /^[0-9a-f]{64}$/.test(text);
}

/** Throws Invalid if the chain contradicts the post. */
export async function verifyPost(prover: Prover, post: FeedPost): Promise<PostVerification> {
  ensure(isPostId(post.id), "the post's id is malformed");
  const { value, basis } = await prover.prove(stateKey.post(post.id), parseCursor(post.cursor).height);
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
  return { state: isStale(prover.genesis, basis) ? "stale" : "verified", record, basis };
}

/** A mined block is already old when it becomes final. The gaps are random, so this allows thrice the mean. */
function isStale({ work }: Genesis, { timeMs }: Basis): boolean {
  const { finalityDepth = 0, intervalMs = 0 } = work ?? {};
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

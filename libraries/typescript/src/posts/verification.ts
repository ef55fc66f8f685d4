// Compares a post, which is the node's claim, with what the chain proves.
import type { FeedPost } from "../gen/vivim/v1/social_pb.js";
import { parseCursor } from "../node/cursor.ts";
import type { Prover } from "../node/prover.ts";
import { cidOf } from "../protocol/cid.ts";
import { type DocumentFields, EMPTY_FIELDS, encodeDocument, NO_DOCUMENT, parseDocument } from "../protocol/document.ts";
import { ensure } from "../protocol/encoding.ts";
import type { Genesis } from "../protocol/genesis.ts";
import type { Basis } from "../protocol/proof.ts";
import { parsePost, type PostRecord, stateKey } from "../protocol/records.ts";
import { passesOn } from "../transactions/reposts.ts";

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

/** Throws Invalid if the chain contradicts the post, or the original of a repost. */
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
  ensure(!post.isRepost || couldBeRepost(post, record), "the post is no repost");
  const original = post.original && (await verifyOriginal(prover, post, post.original));
  if (post.missing || post.isDeleted) return { state: "no-text" };
  await verifyContent(post, record);
  if (original?.state === "other-revision" || original?.state === "no-text") return original;
  return { state: isStale(prover.genesis, basis) ? "stale" : "verified", record, basis };
}

function couldBeRepost({ text, contentWarning, card, attachments }: FeedPost, { quote, parent, edits }: PostRecord) {
  return quote && !parent && edits === 0 && !text && !contentWarning && !card && attachments.length === 0;
}

async function verifyOriginal(prover: Prover, repost: FeedPost, original: FeedPost): Promise<PostVerification> {
  const isPassedOn = async () => original.id === repost.quote || passesOn(prover, repost.id, original.id);
  ensure(repost.isRepost && (await isPassedOn()), "the post reposts another post");
  return verifyPost(prover, original);
}

/** A mined block is already old when it becomes final. The gaps are random, so this allows thrice the mean. */
function isStale({ work }: Genesis, { timeMs }: Basis): boolean {
  const { finalityDepth = 0, intervalMs = 0 } = work ?? {};
  return Date.now() - Number(timeMs) > MAX_PROOF_AGE_MS + 3 * (finalityDepth + 1) * intervalMs;
}

/** Takes the document from the feed, or rebuilds it. Fetching it could tell the author's operator who is reading. */
async function verifyContent(post: FeedPost, { author, revision }: PostRecord): Promise<void> {
  const { salt, text, language, contentWarning: warning, tags, mentions, card, attachments } = post;
  const cids = attachments.map(({ cid }) => cid);
  ensure(areEqual(cids, revision.attachments), "the post has other attachments");
  const claimed = { ...EMPTY_FIELDS, text, language, warning, tags, mentions, card, captions: attachments };
  let signed = EMPTY_FIELDS;
  if (revision.document !== NO_DOCUMENT) {
    const { nonce } = revision;
    const bytes =
      post.document.length > 0 ? post.document.slice() : encodeDocument({ ...claimed, author, nonce, salt });
    ensure((await cidOf(new Blob([bytes]))) === revision.document, "the author wrote another text");
    const document = parseDocument(bytes, "post");
    ensure(document.author === author && document.nonce === nonce, "the post names another revision's document");
    signed = document;
  }
  // Rebuilt bytes need this too: a salt of another length could shift the same bytes into other fields.
  ensure(describe(signed) === describe(claimed), "the author wrote another text");
}

/** What a reader sees of a document. The chain has the mentions that count. */
function describe({ text, language, warning, tags, card, captions }: DocumentFields): string {
  const files = captions.map(({ mediaType, alt, width, height }) => [mediaType, alt, width, height]);
  return JSON.stringify([text, language, warning, tags, card && [card.url, card.title, card.description], files]);
}

function areEqual(a: string[], b: string[]): boolean {
  return a.length === b.length && a.every((item, index) => item === b[index]);
}

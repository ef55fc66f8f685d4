// Compares the posts of a feed, which are the node's claims, with what the chain proves.
import { device } from "../device/device.ts";
import type { FeedPost } from "../gen/vivim/v1/social_pb.js";
import { cidOf } from "../protocol/cid.ts";
import { didKey } from "../protocol/did.ts";
import { encodeDocument, parseDocument } from "../protocol/document.ts";
import { ensure, fromHex, Invalid } from "../protocol/encoding.ts";
import type { Basis } from "../protocol/proof.ts";
import { parsePost, type PostRecord, stateKey } from "../protocol/records.ts";
import { chain } from "./clients.ts";
import { prove } from "./facts.ts";
import { keysOf } from "./persons.ts";

/** `old` is as `verified`, but by a proof that may predate an edit or a deletion. The other states vouch for no text. */
export type Verdict =
  | { state: "verified" | "old"; record: PostRecord; basis: Basis }
  | { state: "wrong"; why: string }
  | { state: "changed" | "textless" };

/** An idle chain makes a block every 30 s, and clocks differ. */
const FRESH_MS = 5 * 60_000;

export const isPostId = (id: string): boolean => /^[0-9a-f]{64}$/.test(id);

/** A post from proofs alone. The record is undefined if the chain has no such post. */
export async function provePost(id: string, minHeight = 0n): Promise<{ record: PostRecord | undefined; basis: Basis }> {
  ensure(isPostId(id), "a post's id is no hash");
  const { value, basis } = await prove(stateKey.post(id), minHeight);
  return { record: value ? parsePost(value) : undefined, basis };
}

/** Throws only if the node has not answered. */
export async function judge(post: FeedPost): Promise<Verdict> {
  try {
    ensure(/^\d{1,19}:\d+$/.test(post.cursor), "the post has no cursor");
    const { record, basis } = await provePost(post.id, BigInt(post.cursor.split(":")[0]!));
    ensure(record, "the chain has no such post");
    ensure(record.author === post.author, "the post has another author");
    ensure(record.timeMs === post.timeMs, "the post has another time");
    ensure((record.parent?.id ?? "") === post.replyTo && (record.quote?.id ?? "") === post.quote, "the post refers to other posts");
    // The feed and the proof may be of different heights.
    if (record.edits !== post.edits || record.isDeleted !== post.isDeleted) return { state: "changed" };
    if (post.missing && !post.isDeleted) return { state: "textless" };
    if (!post.isDeleted) await compareContent(post, record);
    return { state: Date.now() - Number(basis.timeMs) > FRESH_MS ? "old" : "verified", record, basis };
  } catch (error) {
    if (error instanceof Invalid) return { state: "wrong", why: error.message };
    throw error;
  }
}

/** It rebuilds the document from the feed. To fetch it could tell the author's operator who reads. */
async function compareContent({ salt, text, language, attachments }: FeedPost, { author, revision }: PostRecord): Promise<void> {
  const cids = attachments.map(({ cid }) => cid);
  ensure(JSON.stringify(cids) === JSON.stringify(revision.attachments), "the post has other attachments");
  const bytes = encodeDocument({ author, nonce: revision.nonce, salt, text, language, captions: attachments });
  ensure((await cidOf(new Blob([bytes]))) === revision.document, "the author has written another text");
  // A salt of another length, or a text beyond its limit, could shift the same bytes into other fields.
  ensure(salt.length === 32 && parseDocument(bytes).text === text, "the post is no document");
}

/** Checks the signature of the transaction that made a post. It needs the whole block, so only a person's wish starts it. */
export async function checkSignature(id: string, record: PostRecord): Promise<{ signer: string; isInForce: boolean }> {
  const [{ block }, { signerOf }, { signingKey, devices }] = await Promise.all([
    chain.getBlock({ height: record.cursor.height }),
    import("../protocol/block.ts"),
    keysOf(record.author),
  ]);
  const signer = didKey(signerOf(block, device.genesis.chainId, fromHex(id)));
  return { signer, isInForce: signer === signingKey || devices.some(({ key }) => key === signer) };
}

// Documents and hashtags against docs/spec/vectors/documents.json, and what a post must match in them.
import { deepEqual, equal, ok, rejects, throws } from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { create } from "@bufbuild/protobuf";
import { base32nopad } from "@scure/base";
import { createPostContent, createProfileContent } from "../src/api/content.ts";
import { type FeedPost, FeedPostSchema } from "../src/gen/vivim/v1/social_pb.js";
import type { Prover } from "../src/node/prover.ts";
import { addCard, findFirstLink } from "../src/posts/link-card.ts";
import { verifyPost } from "../src/posts/verification.ts";
import { cidOf } from "../src/protocol/cid.ts";
import { identifierOf } from "../src/protocol/did.ts";
import {
  checkFields,
  type DocumentFields,
  type DocumentKind,
  EMPTY_FIELDS,
  encodeDocument,
  NO_DOCUMENT,
  parseDocument,
} from "../src/protocol/document.ts";
import { concat, fromHex, Invalid, toHex, u8, u32, u64 } from "../src/protocol/encoding.ts";
import { isSameTag, listTags } from "../src/protocol/hashtags.ts";
import { stateKey } from "../src/protocol/records.ts";
import { keyFromSeed } from "../src/protocol/signing.ts";
import { createEntry, decodeBody, type Entry } from "../src/transactions/entry.ts";
import { redirectToOriginal } from "../src/transactions/reposts.ts";
import { signEntry } from "../src/transactions/sign.ts";

type Vectors = {
  author: string;
  nonce: number;
  salt: string;
  documents: { format: number; kind: DocumentKind; hex: string; fields: DocumentFields }[];
  hashtags: { text: string; tags: string[] }[];
};

const path = new URL("../../../docs/spec/vectors/documents.json", import.meta.url);
const vectors = JSON.parse(readFileSync(path, "utf8")) as Vectors;
const { author } = vectors;
const header = { author, nonce: BigInt(vectors.nonce), salt: fromHex(vectors.salt) };
const [FIRST, SECOND, THIRD] = ["aa".repeat(32), "bb".repeat(32), "cc".repeat(32)];
const CARD = { url: "https://example.com/", title: "A title", description: "" };

/** A chain that has only the posts of `add`, each of which returns the post as an honest node shows it. */
function createChain(rulesVersion = 5) {
  const state = new Map<string, Uint8Array>();
  const basis = { timeMs: BigInt(Date.now()) };
  const prover = {
    genesis: { chainId: "test" },
    prove: async (key: Uint8Array) => ({ value: state.get(toHex(key)) ?? null, height: 1n, rulesVersion, basis }),
    proveKeys: async () => ({ devices: [] }),
  } as unknown as Prover;

  async function add(id: string, bytes: Uint8Array, quote = ""): Promise<FeedPost> {
    const fields = bytes.length > 0 ? parseDocument(bytes, "post") : EMPTY_FIELDS;
    const cid = await cidOf(new Blob([bytes.slice()]));
    const binary = base32nopad.decode(cid.slice(1).toUpperCase());
    const { captions, mentions } = fields;
    const revision = concat(binary, u32(captions.length), ...captions.map(() => binary), u64(header.nonce), u64(1n));
    const person = identifierOf(author);
    const links = concat(u8(0), quote ? concat(u8(1), fromHex(quote), person) : u8(0));
    const persons = concat(u32(mentions.length), ...mentions.map((did) => identifierOf(did)));
    const record = concat(person, u64(1n), u32(0), u64(0n), revision, persons, links, u32(0), u64(0n));
    state.set(toHex(stateKey.post(id)), record);
    const attachments = captions.map((caption) => ({ ...caption, cid }));
    const document = bytes[8] === 1 ? bytes : undefined;
    const shown = { ...fields, contentWarning: fields.warning, attachments, document };
    return create(FeedPostSchema, { ...shown, id, cursor: "1:0", author, salt: header.salt, quote });
  }

  return { prover, add };
}

test("both formats are read as the vectors say, and format 2 is written so", async () => {
  for (const { format, kind, hex, fields } of vectors.documents) {
    const document = { ...header, ...fields, card: fields.card ?? undefined };
    deepEqual(parseDocument(fromHex(hex), kind), document);
    if (format === 2) equal(toHex(encodeDocument(document)), hex);
    throws(() => parseDocument(fromHex(`${hex}00`), kind), Invalid);
    throws(() => parseDocument(fromHex(hex.slice(0, -2)), kind), Invalid);
  }
  equal(await cidOf(new Blob([])), NO_DOCUMENT);
});

test("a field beyond its limit is refused", () => {
  checkFields({ ...EMPTY_FIELDS, warning: "🍑".repeat(200), name: "🍑".repeat(64), card: CARD });
  for (const fields of [
    { warning: "a".repeat(201) },
    { warning: "a\nb" },
    { name: "a".repeat(65) },
    { text: "a\rb" },
    { tags: [""] },
    { tags: ["a b"] },
    { card: { ...CARD, url: "javascript:alert(1)" } },
    { text: "a".repeat(8_000), tags: Array<string>(64).fill("b".repeat(128)) },
  ]) {
    throws(() => checkFields({ ...EMPTY_FIELDS, ...fields }), Invalid);
  }
});

test("hashtags are found as the vectors say", () => {
  for (const { text, tags } of vectors.hashtags) deepEqual(listTags(text), tags, text);
  equal(listTags(Array.from({ length: 70 }, (_, index) => `#a${index}`).join(" ")).length, 64);
  ok(isSameTag("Straße", "ＳＴＲＡＳＳＥ") && !isSameTag("café", "cafe"));
});

test("a post of either format is verified, and no field of it can be changed", async () => {
  const { prover, add } = createChain();
  for (const { hex } of vectors.documents.filter(({ kind }) => kind === "post")) {
    const post = await add(FIRST, fromHex(hex));
    equal((await verifyPost(prover, post)).state, "verified");
    const { card } = create(FeedPostSchema, { card: CARD });
    const changes: Partial<FeedPost>[] = [{ text: "x" }, { contentWarning: "x" }, { tags: ["x"] }, { card }];
    if (post.attachments[0]) changes.push({ attachments: [{ ...post.attachments[0], width: 1 }] });
    for (const change of changes) await rejects(verifyPost(prover, { ...post, ...change }), Invalid);
  }
});

test("a repost is verified with its original, and a quote cannot pass for one", async () => {
  const { prover, add } = createChain();
  const written = encodeDocument({ ...EMPTY_FIELDS, ...header, text: "Plums" });
  const original = await add(FIRST, written);
  const other = await add(THIRD, written);
  for (const bytes of [new Uint8Array(), encodeDocument({ ...EMPTY_FIELDS, ...header })]) {
    const repost = { ...(await add(SECOND, bytes, FIRST)), isRepost: true, original };
    equal((await verifyPost(prover, repost)).state, "verified");
    for (const change of [{ text: "x" }, { original: other }, { original: { ...original, text: "Pears" } }]) {
      await rejects(verifyPost(prover, { ...repost, ...change }), Invalid);
    }
  }
  await rejects(verifyPost(prover, { ...(await add(SECOND, written, FIRST)), isRepost: true }), Invalid);
});

test("an action on a repost goes only to the post that the repost names", async () => {
  const { prover, add } = createChain();
  await add(SECOND, new Uint8Array(), FIRST);
  const reply = (id: string) => createEntry("", author, { case: "post", value: { replyTo: fromHex(id) } });
  const entry = reply(SECOND);
  equal(await redirectToOriginal(prover, entry, THIRD), false);
  deepEqual(entry, reply(SECOND));
  equal(await redirectToOriginal(prover, entry, FIRST), true);
  deepEqual(entry, reply(FIRST));
});

async function sign(rulesVersion: number, entry: Entry, kind: DocumentKind = "post") {
  const { transaction, document } = await signEntry(
    createChain(rulesVersion).prover,
    entry,
    await keyFromSeed(header.salt),
  );
  return { action: decodeBody(transaction).action, document: document && parseDocument(document, kind) };
}

test("before rules-version 5 a repost is an empty quote, and an edit has no mentions", async () => {
  const repost = createEntry("", author, { case: "repost", value: { post: fromHex(FIRST) } });
  const [early, late] = [await sign(4, repost), await sign(5, repost)];
  deepEqual([early.action.case, early.document?.text], ["post", ""]);
  deepEqual([late.action.case, late.document], ["repost", undefined]);
  const value = { post: fromHex(FIRST), mentions: { persons: [author] } };
  const edit = createEntry("", author, { case: "editPost", value }, { text: "", attachments: [] });
  for (const version of [4, 5]) {
    const { action } = await sign(version, edit);
    deepEqual(action.case === "editPost" && action.value.mentions?.persons, version === 5 ? [author] : undefined);
  }
});

test("a first line is a warning only in an entry that 0.2.0 has stored", async () => {
  const content = { text: "CW: food\n\n#plums", attachments: [] };
  const entry = createEntry("", author, { case: "post", value: {} }, content);
  const [typed, stored] = [await sign(5, entry), await sign(5, { ...entry, content })];
  deepEqual([typed.document?.warning, typed.document?.text, typed.document?.tags], ["", content.text, ["plums"]]);
  deepEqual([stored.document?.warning, stored.document?.text], ["food", "#plums"]);
});

test("a caller's options become fields", async () => {
  const post = await createPostContent(`#b @${author}`, { warning: " a\n#c ", tags: ["#a"], mentions: [author] });
  deepEqual([post.warning, post.tags, post.mentions], ["a #c", ["a", "c", "b"], [author]]);
  await rejects(createPostContent("a", { tags: ["a b"] }), { reason: "INVALID_ARGUMENT" });
  await rejects(createPostContent("a", { card: { ...CARD, url: "ftp://a" } }), { reason: "INVALID_ARGUMENT" });
  for (const input of ["Echo [AI]\nI repeat", { name: "Echo", about: "I repeat", isAgent: true }]) {
    const { name, text, isAgent } = await createProfileContent(input);
    deepEqual([name, text, isAgent], ["Echo", "I repeat", true]);
  }
});

test("the first link gets a card, if the document has room", () => {
  equal(findFirstLink("See (https://example.com/a), and https://example.org"), "https://example.com/a");
  equal(findFirstLink("https://example.com/Mercury_(planet)."), "https://example.com/Mercury_(planet)");
  equal(findFirstLink("(https://example.com/X_(y))"), "https://example.com/X_(y)");
  equal(findFirstLink("見て https://example.com/x。すごい"), "https://example.com/x");
  equal(findFirstLink("example"), undefined);
  const full = { text: "a".repeat(8_000), tags: Array<string>(63).fill("b".repeat(128)), attachments: [] };
  equal(addCard(full, { ...CARD, description: "c".repeat(200) }).card, undefined);
  equal(addCard({ text: "", attachments: [] }, CARD).card, CARD);
});

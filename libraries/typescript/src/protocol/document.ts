// The text of a post or a profile: docs/spec/social.md#documents. It reads both formats, and writes format 2.
import { didVivim, identifierOf } from "./did.ts";
import { atMost, concat, ensure, equal, Reader, text, u8, u32, u64, utf8 } from "./encoding.ts";
import { MAX_NAME_LENGTH, splitName, splitWarning } from "./first-line.ts";
import { listTags, MAX_TAG_BYTES, MAX_TAGS } from "./hashtags.ts";

/** Describes one attachment. Its size is in pixels as shown, or 0. */
export type Caption = { mediaType: string; alt: string; width: number; height: number };

/** What a link leads to, as the post's author claims. */
export type LinkCard = { url: string; title: string; description: string };

/** What a post or a profile says. */
export type DocumentFields = {
  text: string;
  language: string;
  warning: string;
  tags: string[];
  mentions: string[];
  card: LinkCard | undefined;
  captions: Caption[];
  name: string;
  isAgent: boolean;
};

/** The content of one revision. The chain holds only its CID. */
export type Document = DocumentFields & { author: string; nonce: bigint; salt: Uint8Array };

/** What a document belongs to. That decides what the first line means in format 1. */
export type DocumentKind = "post" | "profile";

export const MAX_DOCUMENT_BYTES = 16 * 1024;
export const MAX_TEXT_BYTES = 8_000;
export const MAX_ALT_BYTES = 1_500;
export const MAX_ATTACHMENTS = 4;
export const MAX_MENTIONS = 16;

/** In code points. Format 1 has no such limit. */
export const MAX_WARNING_LENGTH = 200;

/** The CID of no bytes, which a repost names in the place of a document. */
export const NO_DOCUMENT = "bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku";

/** The fields of a document that says nothing. */
export const EMPTY_FIELDS: DocumentFields = {
  text: "",
  language: "",
  warning: "",
  tags: [],
  mentions: [],
  card: undefined,
  captions: [],
  name: "",
  isAgent: false,
};

const MAGIC = utf8("VIVIMDOC");
const FORMAT = 2;

/** The magic, the format, the author, the nonce and the salt. */
const HEADER_BYTES = MAGIC.length + 1 + 32 + 8 + 32;

/** Removes the control characters that a document may not hold. */
export const withoutControls = (value: string): string => value.replace(/(?![\n\t])\p{Cc}/gu, "");

/** Encodes a document. The caller validates its fields. */
export function encodeDocument(document: Document): Uint8Array<ArrayBuffer> {
  const { author, nonce, salt } = document;
  return concat(MAGIC, u8(FORMAT), identifierOf(author), u64(nonce), salt, encodeFields(document));
}

/** The bytes of a document with these fields. Fields within their own limits can together exceed the document's. */
export function measureDocument(fields: DocumentFields): number {
  return HEADER_BYTES + encodeFields(fields).length;
}

/** Throws Invalid unless a document can hold these fields. */
export function checkFields(fields: DocumentFields): void {
  ensure(measureDocument(fields) <= MAX_DOCUMENT_BYTES, `a document has at most ${MAX_DOCUMENT_BYTES} bytes`);
  readFields(new Reader(encodeFields(fields)));
}

/** Throws Invalid unless the bytes are exactly one document. */
export function parseDocument(bytes: Uint8Array, kind: DocumentKind): Document {
  atMost(MAX_DOCUMENT_BYTES, bytes.length);
  const reader = new Reader(bytes);
  ensure(equal(reader.raw(MAGIC.length), MAGIC), "the file is not a document");
  const format = reader.u8();
  ensure(format === 1 || format === FORMAT, `a document has the unknown format ${format}`);
  const header = { author: didVivim(reader.hash()), nonce: reader.u64(), salt: reader.raw(32) };
  const fields = format === FORMAT ? readFields(reader) : readFirstFormat(reader, kind);
  reader.end();
  return { ...header, ...fields };
}

/** The fields that a text of format 1 stands for. */
export function deriveFields(whole: string, kind: DocumentKind): Partial<DocumentFields> {
  if (kind === "profile") {
    const { about, ...named } = splitName(whole);
    return { ...named, text: about };
  }
  const { warning, body } = splitWarning(whole);
  return { warning, text: body, tags: listTags(warning, body) };
}

function encodeFields(fields: DocumentFields): Uint8Array {
  const { card } = fields;
  return concat(
    text(fields.text),
    text(fields.language),
    text(fields.warning),
    list(fields.tags, text),
    list(fields.mentions, identifierOf),
    card ? concat(u8(1), text(card.url), text(card.title), text(card.description)) : u8(0),
    list(fields.captions, (one) => concat(text(one.mediaType), text(one.alt), u32(one.width), u32(one.height))),
    text(fields.name),
    u8(Number(fields.isAgent)),
  );
}

function list<T>(items: T[], encode: (item: T) => Uint8Array): Uint8Array {
  return concat(u32(items.length), ...items.map((item) => encode(item)));
}

function readFields(reader: Reader): DocumentFields {
  return {
    text: readLines(reader, MAX_TEXT_BYTES),
    language: readLine(reader, 35),
    warning: readCharacters(reader, MAX_WARNING_LENGTH),
    tags: reader.list(MAX_TAGS, () => readTag(reader)),
    mentions: reader.list(MAX_MENTIONS, () => didVivim(reader.hash())),
    card: reader.optional(() => readCard(reader)),
    captions: reader.list(MAX_ATTACHMENTS, () => ({ ...readFile(reader), width: reader.u32(), height: reader.u32() })),
    name: readCharacters(reader, MAX_NAME_LENGTH),
    isAgent: reader.flag(),
  };
}

function readFirstFormat(reader: Reader, kind: DocumentKind): DocumentFields {
  return {
    ...EMPTY_FIELDS,
    ...deriveFields(readLines(reader, MAX_TEXT_BYTES), kind),
    language: readLine(reader, 35),
    captions: reader.list(MAX_ATTACHMENTS, () => ({ ...readFile(reader), width: 0, height: 0 })),
  };
}

function readFile(reader: Reader): Pick<Caption, "mediaType" | "alt"> {
  return { mediaType: readLines(reader, 100), alt: readLines(reader, MAX_ALT_BYTES) };
}

function readTag(reader: Reader): string {
  const tag = readLine(reader, MAX_TAG_BYTES);
  ensure(tag && !tag.includes(" "), "a tag is empty, or has a space");
  return tag;
}

function readCard(reader: Reader): LinkCard {
  const card = { url: readLine(reader, 2_048), title: readLine(reader, 400), description: readLine(reader, 1_200) };
  ensure(/^https?:\/\//.test(card.url), "a card's URL does not begin with http:// or https://");
  return card;
}

/** Reads a line whose limit is in code points. */
function readCharacters(reader: Reader, limit: number): string {
  const line = readLine(reader, 4 * limit);
  atMost(limit, [...line].length);
  return line;
}

function readLine(reader: Reader, limit: number): string {
  const line = reader.text(limit);
  ensure(!/\p{Cc}/u.test(line), "a line has control characters");
  return line;
}

function readLines(reader: Reader, limit: number): string {
  const lines = reader.text(limit);
  ensure(withoutControls(lines) === lines, "a text has control characters");
  return lines;
}

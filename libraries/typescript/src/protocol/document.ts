// The text of a post or a profile: docs/spec/social.md#documents.
import { didVivim, identifierOf } from "./did.ts";
import { concat, ensure, equal, Reader, text, u32, u64, utf8 } from "./encoding.ts";

/** Describes one attachment. */
export type Caption = { mediaType: string; alt: string };

/** The content of one revision. The chain holds only its CID. */
export type Document = {
  author: string;
  nonce: bigint;
  salt: Uint8Array;
  text: string;
  language: string;
  captions: Caption[];
};

export const MAX_DOCUMENT_BYTES = 16 * 1024;
export const MAX_TEXT_BYTES = 8_000;
export const MAX_ALT_BYTES = 1_500;
export const MAX_ATTACHMENTS = 4;

const MAGIC = utf8("VIVIMDOC\x01");

/** Removes the control characters that a document may not hold. */
export const withoutControls = (value: string): string => value.replace(/(?![\n\t])\p{Cc}/gu, "");

/** Encodes a document. The caller validates the fields' lengths. */
export function encodeDocument(document: Document): Uint8Array<ArrayBuffer> {
  return concat(
    MAGIC,
    identifierOf(document.author),
    u64(document.nonce),
    document.salt,
    text(document.text),
    text(document.language),
    u32(document.captions.length),
    ...document.captions.flatMap(({ mediaType, alt }) => [text(mediaType), text(alt)]),
  );
}

/** Throws Invalid unless the bytes are exactly one document. */
export function parseDocument(bytes: Uint8Array): Document {
  const reader = new Reader(bytes);
  ensure(equal(reader.raw(MAGIC.length), MAGIC), "the file is not a document");
  const document = {
    author: didVivim(reader.hash()),
    nonce: reader.u64(),
    salt: reader.raw(32),
    text: reader.text(MAX_TEXT_BYTES),
    language: reader.text(35),
    captions: reader.list(MAX_ATTACHMENTS, () => ({ mediaType: reader.text(100), alt: reader.text(MAX_ALT_BYTES) })),
  };
  reader.end();
  ensure(withoutControls(document.text) === document.text, "a document has control characters");
  return document;
}

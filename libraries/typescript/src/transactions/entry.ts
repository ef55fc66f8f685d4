import { create, fromBinary, type MessageInitShape, toBinary } from "@bufbuild/protobuf";
import { type TransactionBody, TransactionBodySchema } from "../gen/vivim/v1/transaction_pb.js";
import type { Caption, DocumentFields } from "../protocol/document.ts";
import { equal } from "../protocol/encoding.ts";
import { listTags } from "../protocol/hashtags.ts";
import type { signTransaction } from "../protocol/signing.ts";

/** An attachment without `file` is one that an earlier revision has uploaded. */
export type Attachment = Pick<Caption, "mediaType" | "alt"> & Partial<Caption> & { cid: string; file?: Blob };

/** What a post or a profile says. By default, a post's tags are those of its warning and its text. */
export type Content = Partial<Omit<DocumentFields, "captions">> & { text: string; attachments: Attachment[] };

/** A signed transaction, with the document that it names. */
export type Signed = Awaited<ReturnType<typeof signTransaction>> & { document?: Uint8Array<ArrayBuffer> };

/** An action on its way to the chain. An outbox can store it. */
export type Entry = {
  /** What an outbox shows. */
  summary: string;
  /** A TransactionBody with the sender and the action. Signing fills in the rest. */
  body: Uint8Array;
  content?: Content;
  /** For an edit or a profile, an outbox's name for the revision that its writer has seen. */
  replaces?: string;
  /** It is stored before any node sees it, so that every attempt sends the same bytes. */
  signed?: Signed;
  /** Why the action was refused. The entry then waits for the user to retry or discard it. */
  failure?: string;
};

type BodyInit = Extract<MessageInitShape<typeof TransactionBodySchema>, { $typeName?: undefined }>;

/** What a transaction does. For a post, an edit or a profile, signing fills in `files`. `fee` is in units. */
export type Action = NonNullable<BodyInit["action"]> & { fee?: bigint };

/** Creates an unsigned entry. */
export function createEntry(summary: string, sender: string, action: Action, content?: Content): Entry {
  const body = create(TransactionBodySchema, { sender, action, fee: action.fee });
  // Signing knows an entry that 0.2.0 has stored by its lack of a warning.
  const complete = content && { ...content, warning: content.warning ?? "" };
  return { summary, body: toBinary(TransactionBodySchema, body), content: complete };
}

/** Fills in the defaults of a content. */
export function toFields(content: Content): DocumentFields {
  const { text, language = "", warning = "", mentions = [], card, name = "", isAgent = false } = content;
  const { tags = name ? [] : listTags(warning, text), attachments } = content;
  const captions = attachments.map(({ mediaType, alt, width = 0, height = 0 }) => ({ mediaType, alt, width, height }));
  return { text, language, warning, tags, mentions, card, captions, name, isAgent };
}

/** Whether two entries do the same. Files compare by their CIDs. */
export function isSameAction(a: Entry, b: Entry): boolean {
  return equal(a.body, b.body) && JSON.stringify(a.content) === JSON.stringify(b.content);
}

/** Decodes the body of an entry or of a signed transaction. */
export function decodeBody({ body }: { body: Uint8Array }): TransactionBody {
  return fromBinary(TransactionBodySchema, body);
}

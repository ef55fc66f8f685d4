import { create, fromBinary, type MessageInitShape, toBinary } from "@bufbuild/protobuf";
import type { Content, Entry } from "../device/database.ts";
import { type TransactionBody, TransactionBodySchema } from "../gen/vivim/v1/transaction_pb.js";

type BodyInit = Extract<MessageInitShape<typeof TransactionBodySchema>, { $typeName?: undefined }>;

/** What a transaction does. For a post, an edit or a profile, signing fills in `files`. */
export type Action = NonNullable<BodyInit["action"]>;

/** Creates an unsigned entry. */
export function createEntry(summary: string, sender: string, action: Action, content?: Content): Entry {
  return { summary, body: toBinary(TransactionBodySchema, create(TransactionBodySchema, { sender, action })), content };
}

/** Decodes the body of an entry or of a signed transaction. */
export function decodeBody({ body }: { body: Uint8Array }): TransactionBody {
  return fromBinary(TransactionBodySchema, body);
}

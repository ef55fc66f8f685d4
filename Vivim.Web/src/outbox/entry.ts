import { create, fromBinary, type MessageInitShape, toBinary } from "@bufbuild/protobuf";
import type { Content, Entry } from "../device/database.ts";
import { type TransactionBody, TransactionBodySchema } from "../gen/vivim/v1/transaction_pb.js";
import { equal } from "../protocol/encoding.ts";

type BodyInit = Extract<MessageInitShape<typeof TransactionBodySchema>, { $typeName?: undefined }>;

/** What a transaction does. For a post, an edit or a profile, signing fills in `files`. `fee` is in units. */
export type Action = NonNullable<BodyInit["action"]> & { fee?: bigint };

/** Creates an unsigned entry. */
export function createEntry(summary: string, sender: string, action: Action, content?: Content): Entry {
  const body = create(TransactionBodySchema, { sender, action, fee: action.fee });
  return { summary, body: toBinary(TransactionBodySchema, body), content };
}

/** Whether two entries do the same. Files compare by their CIDs. */
export function isSameAction(a: Entry, b: Entry): boolean {
  return equal(a.body, b.body) && JSON.stringify(a.content) === JSON.stringify(b.content);
}

/** Decodes the body of an entry or of a signed transaction. */
export function decodeBody({ body }: { body: Uint8Array }): TransactionBody {
  return fromBinary(TransactionBodySchema, body);
}

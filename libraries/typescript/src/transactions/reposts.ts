// Sends an action that names a repost to its original: docs/spec/social.md#reposts.
import { toBinary } from "@bufbuild/protobuf";
import { type TransactionBody, TransactionBodySchema } from "../gen/vivim/v1/transaction_pb.js";
import type { Prover } from "../node/prover.ts";
import { fromHex, toHex } from "../protocol/encoding.ts";
import { parsePost, stateKey } from "../protocol/records.ts";
import { decodeBody, type Entry } from "./entry.ts";

/**
 * Puts `original` in the place of each post of the entry that the chain shows to pass it on.
 * Returns false if there is none, so a node cannot turn the action on a post of its choice.
 */
export async function redirectToOriginal(prover: Prover, entry: Entry, original: string): Promise<boolean> {
  // The ids are changed in place, and decoding does not copy them.
  const body = decodeBody({ body: entry.body.slice() });
  let isChanged = false;
  for (const id of listTargets(body.action)) {
    if (id.length === 0 || !(await passesOn(prover, toHex(id), original))) continue;
    id.set(fromHex(original));
    isChanged = true;
  }
  if (isChanged) entry.body = toBinary(TransactionBodySchema, body);
  return isChanged;
}

function listTargets(action: TransactionBody["action"]): Uint8Array[] {
  if (action.case === "post") return [action.value.replyTo, action.value.quote];
  return action.case === "repost" || action.case === "react" ? [action.value.post] : [];
}

/** Before rules-version 5, a repost can name another repost. Only the node knows that a document is empty. */
export async function passesOn(prover: Prover, id: string, original: string): Promise<boolean> {
  const { value } = await prover.prove(stateKey.post(id));
  if (!value) return false;
  const { quote, parent, edits, revision } = parsePost(value);
  if (!quote || parent || edits > 0 || revision.attachments.length > 0) return false;
  return quote.id === original || passesOn(prover, quote.id, original);
}

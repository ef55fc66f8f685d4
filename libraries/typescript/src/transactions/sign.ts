// Completes an entry's transaction, and signs it.
import { create, toBinary } from "@bufbuild/protobuf";
import {
  PaidRegistrationSchema,
  PostCidsSchema,
  PostSchema,
  type RegisterIdentity,
  RegisterIdentitySchema,
  type TransactionBody,
  TransactionBodySchema,
} from "../gen/vivim/v1/transaction_pb.js";
import { ActionRefused } from "../node/errors.ts";
import type { Prover } from "../node/prover.ts";
import { cidOf } from "../protocol/cid.ts";
import { didKey, didOf, isDid } from "../protocol/did.ts";
import { deriveFields, encodeDocument } from "../protocol/document.ts";
import { fromHex } from "../protocol/encoding.ts";
import { parseAccount, parseNextSlot, stateKey } from "../protocol/records.ts";
import { type Key, signTransaction } from "../protocol/signing.ts";
import { solveWork } from "../protocol/work.ts";
import { type Content, decodeBody, type Entry, type Signed, toFields } from "./entry.ts";

/** The heights, and the slots, for which a transaction lasts. */
const LIFETIME = 1_000n;

const ON_DEMAND_RULES_VERSION = 5;

/** The first rules-version with reposts, public blocks, and edits of mentions. */
export const REPOST_RULES_VERSION = 5;

/** The provers whose chains have shown that they make blocks on demand. */
const onDemand = new WeakSet<Prover>();

/** Proves a sender's next nonce, and returns the height and the rules-version of that state. */
export async function proveNonce(
  prover: Prover,
  sender: string,
): Promise<{ nonce: bigint; height: bigint; rulesVersion: number }> {
  const { value, height, rulesVersion } = await prover.prove(stateKey.account(sender));
  if (rulesVersion >= ON_DEMAND_RULES_VERSION && !prover.genesis.work) onDemand.add(prover);
  return { nonce: parseAccount(value).nonce, height, rulesVersion };
}

/** Proves the slot of the next block. It is 0 unless the chain makes blocks on demand. */
export async function proveSlot(prover: Prover): Promise<bigint> {
  const { value, height, rulesVersion } = await prover.prove(stateKey.pace());
  return rulesVersion < ON_DEMAND_RULES_VERSION ? 0n : parseNextSlot(value, height);
}

/** The nonce and the height come from a proof, so no node gets a signature that becomes valid only later. */
export async function signEntry(prover: Prover, entry: Entry, key: Key): Promise<Signed> {
  const body = decodeBody(entry);
  const { sender } = body;
  const [{ nonce, height, rulesVersion }, knownSlot, lastHeight] = await Promise.all([
    proveNonce(prover, sender),
    onDemand.has(prover) ? proveSlot(prover) : undefined,
    proveLastHeight(prover, sender, key),
  ]);
  const content = rulesVersion < REPOST_RULES_VERSION ? fitToEarlierRules(body, entry.content) : entry.content;
  const { action } = body;
  const slot = knownSlot ?? (onDemand.has(prover) ? await proveSlot(prover) : 0n);
  body.chainId = prover.genesis.chainId;
  body.nonce = nonce;
  body.expiryHeight = lastHeight && lastHeight < height + LIFETIME ? lastHeight : height + LIFETIME;
  // An addition is the proof of a device's former key, also for readers of 0.2.0, which refuse an unknown field.
  body.expirySlot = slot && !lastHeight && action.case !== "addDevice" ? slot + LIFETIME : 0n;
  if (body.expiryHeight <= height) throw new ActionRefused("SIGNER_NOT_AUTHORIZED");

  let document: Signed["document"];
  if (content && (action.case === "post" || action.case === "editPost" || action.case === "setProfile")) {
    const kind = action.case === "setProfile" ? "profile" : "post";
    const fields = toFields(
      content.warning === undefined ? { ...content, ...deriveFields(content.text, kind) } : content,
    );
    if (action.case === "post") fields.mentions = action.value.mentions;
    const salt = crypto.getRandomValues(new Uint8Array(32));
    document = encodeDocument({ ...fields, author: sender, nonce, salt });
    action.value.files = create(PostCidsSchema, {
      document: await cidOf(new Blob([document])),
      attachments: content.attachments.map(({ cid }) => cid),
    });
  }
  if (action.case === "registerIdentity") body.action = await payForRegistration(prover, action.value, nonce);
  const signed = await signTransaction(key, body.chainId, toBinary(TransactionBodySchema, body));
  return { ...signed, document };
}

/** Under earlier rules a repost is an empty quote, and an edit keeps the mentions. Returns the content to sign. */
function fitToEarlierRules(body: TransactionBody, content: Content | undefined): Content | undefined {
  if (body.action.case === "editPost") body.action.value.mentions = undefined;
  if (body.action.case !== "repost") return content;
  body.action = { case: "post", value: create(PostSchema, { quote: body.action.value.post }) };
  return { text: "", warning: "", attachments: [] };
}

/** A device must not sign beyond its last height. */
async function proveLastHeight(prover: Prover, sender: string, key: Key): Promise<bigint | undefined> {
  if (!isDid(sender)) return undefined;
  const { devices } = await prover.proveKeys(sender);
  return devices.find((one) => one.key === didKey(key.publicKey))?.lastHeight;
}

/** Adds a proof of work, if the chain asks for one. */
async function payForRegistration(
  { endpoint }: Prover,
  registration: RegisterIdentity,
  nonce: bigint,
): Promise<TransactionBody["action"]> {
  const { workBits, workAnchor } = await endpoint.chain.getStatus({});
  if (workBits === 0) return { case: "registerIdentity", value: registration };
  const anchor = fromHex(workAnchor);
  const counter = await solveWork(anchor, didOf(toBinary(RegisterIdentitySchema, registration)), nonce, workBits);
  return { case: "paidRegistration", value: create(PaidRegistrationSchema, { registration, anchor, counter }) };
}

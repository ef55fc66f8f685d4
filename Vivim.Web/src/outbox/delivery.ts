// Brings one action into the chain, at most once: docs/spec/api.md#sending-a-transaction.
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import type { Entry } from "../device/database.ts";
import { device } from "../device/device.ts";
import * as pb from "../gen/vivim/v1/transaction_pb.js";
import { chain, content } from "../node/clients.ts";
import { pause, patiently, reasonOf } from "../node/errors.ts";
import { proveNow, verify } from "../node/facts.ts";
import { upload } from "../node/files.ts";
import { keysOf } from "../node/persons.ts";
import { cidOf } from "../protocol/cid.ts";
import { didKey, didOf, isDid } from "../protocol/did.ts";
import { encodeDocument } from "../protocol/document.ts";
import { ensure, fromHex, toHex } from "../protocol/encoding.ts";
import { parseAccount, stateKey } from "../protocol/records.ts";
import { type Key, signTransaction } from "../protocol/signing.ts";
import { solveWork } from "../protocol/work.ts";
import { t } from "../strings.ts";

type Signed = NonNullable<Entry["signed"]>;

const EXPIRY_HEIGHTS = 1_000n;

/** What the sender of an entry learns, and how it ends the delivery before anything is signed. */
export type Sender = { key: Key; save(): Promise<void>; report?(error: unknown): void; signal?: AbortSignal };

/**
 * Returns the height of the action, once a proof shows that it has succeeded.
 * It outlasts any outage, and throws if the node or the chain refuses the action.
 */
export async function deliver(entry: Entry, { key, save, report, signal }: Sender): Promise<bigint> {
  // Large files go up before the signature, while the person can still take the entry back.
  if (!entry.signed) await patiently(() => uploadAttachments(entry, signal), report, signal);
  for (let attempt = 0; ; attempt++) {
    if (attempt > 0) await pause(attempt - 1);
    const signed = (entry.signed ??= await patiently(() => sign(entry, key), report, signal));
    await save();
    const outcome = await patiently(() => offer(entry, signed), report);
    if (outcome.state === "done") return outcome.height;
    if (outcome.state === "pending") continue;
    entry.signed = undefined;
    if (signed.document) await unpin(signed.document);
    if (outcome.state === "failed") throw new Error(t.outbox.failedInBlock(outcome.code));
  }
}

/** `spent` means that no block can include the bytes any more, so the action may be signed again. */
type Outcome = { state: "done"; height: bigint } | { state: "failed"; code: string } | { state: "pending" | "spent" };

/** Each attempt may reach another node, which may lack the files. So each attempt offers them again. */
async function offer(entry: Entry, signed: Signed): Promise<Outcome> {
  const { id, transaction, document } = signed;
  await uploadAttachments(entry);
  if (document) await upload(new Blob([document]), await cidOf(new Blob([document])), pinReasonOf(entry));
  try {
    await chain.submit({ transaction });
  } catch (error) {
    const reason = reasonOf(error);
    if (reason === "NONCE_STALE" || reason === "EXPIRED") return proveSpent(signed);
    // An identity registers only once, however often it signs.
    if (reason === "REGISTRATION_UNPAID" && bodyOf(entry.body).action.case === "registerIdentity") return { state: "spent" };
    throw error;
  }
  const { proof, receipt } = await chain.getTransaction({ id, wait: true, prove: true });
  if (!receipt) return { state: "pending" };
  const { receipts, height } = await verify(proof);
  const proven = receipts.find(({ transactionId }) => toHex(transactionId) === id);
  ensure(proven, "the proof is of another transaction");
  return proven.code === 0 ? { state: "done", height } : { state: "failed", code: receipt.code };
}

/**
 * A node could keep the refused bytes for later, so only a proof allows a second signature.
 * The nonce may be used by these very bytes. Then the state shows a post, and the chain refuses or ignores any other repeat.
 */
async function proveSpent({ id, transaction }: Signed): Promise<Outcome> {
  const { sender, nonce, expiryHeight } = bodyOf(transaction.body);
  const account = await proveAccount(sender);
  if (account.nonce <= nonce && account.height < expiryHeight) return { state: "pending" };
  return (await proveNow(stateKey.post(id), account.height)).value ? { state: "done", height: account.height } : { state: "spent" };
}

async function proveAccount(sender: string): Promise<{ nonce: bigint; height: bigint }> {
  const { value, basis } = await proveNow(stateKey.account(sender));
  return { nonce: parseAccount(value).nonce, height: basis.height - 1n };
}

const bodyOf = (bytes: Uint8Array) => fromBinary(pb.TransactionBodySchema, bytes);

const pinReasonOf = (entry: Entry): string => (bodyOf(entry.body).action.case === "post" ? "post" : "profile");

async function uploadAttachments(entry: Entry, signal?: AbortSignal): Promise<void> {
  for (const { file, cid } of entry.draft?.attachments ?? []) await upload(file, cid, pinReasonOf(entry), signal);
}

/** No post names the document. If this fails, a small file stays pinned. */
async function unpin(document: Uint8Array<ArrayBuffer>): Promise<void> {
  await content.removePin({ cid: await cidOf(new Blob([document])) }).catch(console.warn);
}

/** The nonce and the height come from a proof, so no node gets a signature that becomes valid only later. */
async function sign({ body: unsigned, draft }: Entry, key: Key): Promise<Signed> {
  const body = bodyOf(unsigned);
  const { action, sender } = body;
  const [{ nonce, height }, lastHeight] = await Promise.all([proveAccount(sender), lastHeightOf(sender, key)]);
  const expiryHeight = lastHeight && lastHeight < height + EXPIRY_HEIGHTS ? lastHeight : height + EXPIRY_HEIGHTS;
  if (expiryHeight <= height) throw new Error(t.problem.reasons.SIGNER_NOT_AUTHORIZED);
  Object.assign(body, { chainId: device.genesis.chainId, nonce, expiryHeight });

  let document;
  if (draft && (action.case === "post" || action.case === "setProfile")) {
    const salt = crypto.getRandomValues(new Uint8Array(32));
    document = encodeDocument({ author: sender, nonce, salt, text: draft.text, language: "", captions: draft.attachments });
    const files = { document: await cidOf(new Blob([document])), attachments: draft.attachments.map(({ cid }) => cid) };
    action.value.files = create(pb.PostCidsSchema, files);
  }
  if (action.case === "registerIdentity") body.action = await priced(action.value, nonce);
  return { ...(await signTransaction(key, body.chainId, toBinary(pb.TransactionBodySchema, body))), document };
}

/** A device must not sign beyond its last height. */
async function lastHeightOf(sender: string, key: Key): Promise<bigint | undefined> {
  return isDid(sender) ? (await keysOf(sender)).devices.find((one) => one.key === didKey(key.publicKey))?.lastHeight : undefined;
}

/** Does the work, if the chain charges for a registration. */
async function priced(registration: pb.RegisterIdentity, nonce: bigint): Promise<pb.TransactionBody["action"]> {
  const { workBits, workAnchor } = await chain.getStatus({});
  if (workBits === 0) return { case: "registerIdentity", value: registration };
  const anchor = fromHex(workAnchor);
  const counter = await solveWork(anchor, didOf(toBinary(pb.RegisterIdentitySchema, registration)), nonce, workBits);
  return { case: "paidRegistration", value: create(pb.PaidRegistrationSchema, { registration, anchor, counter }) };
}

// Brings one action into the chain, at most once: docs/spec/api.md#sending-a-transaction.
import { keep } from "../journal/journal.ts";
import { ActionRefused, getOriginal, getReason, Refusal } from "../node/errors.ts";
import type { Prover } from "../node/prover.ts";
import { backOff, retry, type RetryOptions } from "../node/retry.ts";
import { type ContentClient, upload, type UploadProgress } from "../node/upload.ts";
import { ensure, toHex } from "../protocol/encoding.ts";
import { stateKey } from "../protocol/records.ts";
import type { Key } from "../protocol/signing.ts";
import type { DeviceStorage } from "../storage/storage.ts";
import { decodeBody, type Entry, type Signed } from "./entry.ts";
import { redirectToOriginal } from "./reposts.ts";
import { proveNonce, proveSlot, signEntry } from "./sign.ts";

/** The node to send to, and the storage of the journal. `onUpload` learns how far each file is. */
export type Destination = {
  prover: Prover;
  content: ContentClient;
  storage: DeviceStorage;
  onUpload?: (progress: UploadProgress) => void;
};

/** `save` stores the entry before its signature leaves the device. `signal` cancels only an unsigned entry. */
export type DeliveryOptions = RetryOptions & { key: Key; save?: () => Promise<void>; onProgress?: OnProgress };

/** Learns where a mined chain has the transaction. */
type OnProgress = (progress: string) => void;

/** `expired` means that no block can include the signed bytes any more, so the action may be signed again. */
type Outcome = { state: "done"; height: bigint } | { state: "failed"; code: string } | { state: "pending" | "expired" };

/**
 * Returns the height of the action, once a proof shows that it has succeeded. It keeps `entry.signed` up to date.
 * It outlasts any outage, and throws if the node or the chain refuses the action.
 */
export async function deliver(to: Destination, entry: Entry, options: DeliveryOptions): Promise<bigint> {
  const { key, save, onRetry, onProgress, signal } = options;
  // Large files go up before the signature, while the user can still discard the entry.
  if (!entry.signed) await retry(() => uploadAttachments(to, entry, signal), { onRetry, signal });
  for (let attempt = 0; ; attempt++) {
    if (attempt > 0) await backOff(attempt - 1);
    entry.signed ??= await retry(() => signEntry(to.prover, entry, key), { onRetry, signal });
    const { signed } = entry;
    await save?.();
    const outcome = await retry(() => submit(to, entry, signed, onProgress), { onRetry });
    if (outcome.state === "done") {
      to.prover.endpoint.heights.noteSent(outcome.height);
      // The action has taken effect, also if the journal cannot keep it.
      await keep(to.storage, signed, key).catch(console.warn);
      return outcome.height;
    }
    if (outcome.state === "pending") continue;
    entry.signed = undefined;
    if (outcome.state === "failed") throw new ActionRefused(outcome.code);
  }
}

/** Each attempt may reach another node, which may lack the files. So each attempt offers them again. */
async function submit(to: Destination, entry: Entry, signed: Signed, onProgress?: OnProgress): Promise<Outcome> {
  const { prover, content } = to;
  await uploadAttachments(to, entry);
  const { transaction, document } = signed;
  try {
    await (document ? content.publish({ transaction, document }) : prover.endpoint.chain.submit({ transaction }));
  } catch (error) {
    const reason = getReason(error);
    if (reason === "NONCE_STALE" || reason === "EXPIRED") return proveExpired(prover, signed);
    if (reason === "METHOD_UNKNOWN") {
      throw new Refusal(reason, "The node's operator must upgrade it to 0.3.0 or later before you can post.");
    }
    // An identity registers only once, however often it signs.
    if (reason === "REGISTRATION_UNPAID" && decodeBody(entry).action.case === "registerIdentity") {
      return { state: "expired" };
    }
    // At worst a node that keeps the refused bytes gets the action done on both posts.
    const original = getOriginal(error);
    if (original && (await redirectToOriginal(prover, entry, original))) return { state: "expired" };
    throw error;
  }
  if (prover.genesis.work) {
    const minedChain = await prover.loadMining();
    if (!(await minedChain.followTransaction(signed.id, onProgress))) return { state: "pending" };
  }
  return awaitReceipt(prover, signed.id);
}

async function awaitReceipt(prover: Prover, id: string): Promise<Outcome> {
  const { proof, receipt } = await prover.endpoint.chain.getTransaction({ id, wait: true, prove: true });
  if (!receipt) return { state: "pending" };
  const { receipts, height } = await prover.verify(proof);
  const proven = receipts.find(({ transactionId }) => toHex(transactionId) === id);
  ensure(proven, "the proof is of another transaction");
  return proven.code === 0 ? { state: "done", height } : { state: "failed", code: receipt.code };
}

/**
 * A node could keep the refused bytes for later, so only a proof allows a second signature.
 * These very bytes may have used the nonce. For a post the state shows that. For tokens it does not, so the user decides.
 * Any other action is harmless to repeat.
 */
async function proveExpired(prover: Prover, { id, transaction }: Signed): Promise<Outcome> {
  const body = decodeBody(transaction);
  // The slot comes first, so that the nonce is of the same state or a later one.
  const isInSlot = body.expirySlot > 0n && (await proveSlot(prover)) <= body.expirySlot;
  const { nonce, height } = await proveNonce(prover, body.sender);
  if (nonce <= body.nonce && (isInSlot || height < body.expiryHeight)) return { state: "pending" };
  if (nonce > body.nonce && ["transfer", "delegate", "undelegate"].includes(body.action.case ?? "")) {
    throw new Refusal(
      "OUTCOME_UNKNOWN",
      "The node cannot tell what became of this action. Check your balance and your stake before you repeat it.",
    );
  }
  const post = await prover.prove(stateKey.post(id), height);
  return post.value ? { state: "done", height } : { state: "expired" };
}

function getPinReason(entry: Entry): string {
  return decodeBody(entry).action.case === "setProfile" ? "profile" : "post";
}

async function uploadAttachments(
  { content, onUpload }: Destination,
  entry: Entry,
  signal?: AbortSignal,
): Promise<void> {
  for (const { file, cid } of entry.content?.attachments ?? []) {
    if (file) await upload(content, file, cid, { reason: getPinReason(entry), signal, onProgress: onUpload });
  }
}

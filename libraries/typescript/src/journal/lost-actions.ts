// Finds the key operations, removals and deletions of a journal that the chain lacks, and sends them again.
// It looks for their effects in the state, because a node may have pruned their blocks. It needs no token, since the
// chain may not know the device's key.
import { proveAddedSince } from "../keys/additions.ts";
import { proveDevices } from "../keys/devices.ts";
import { proveKeyHistory } from "../keys/history.ts";
import { getReason, isRetryable } from "../node/errors.ts";
import { didKey } from "../protocol/did.ts";
import { ensure, equal } from "../protocol/encoding.ts";
import { getLatest, hashKeys, type KeyHistory } from "../protocol/key-history.ts";
import { parsePost, stateKey } from "../protocol/records.ts";
import type { Key } from "../protocol/signing.ts";
import { deliver, type Destination } from "../transactions/delivery.ts";
import { type Action, createEntry, decodeBody } from "../transactions/entry.ts";
import { proveNonce } from "../transactions/sign.ts";
import { forget, type JournalEntry } from "./journal.ts";
import { type ChainPosition, chooseSpare } from "./spares.ts";

/** A device, and the program that runs it. */
export type Resender = Destination & {
  did: string;
  key: Key;
  /** Signs an action anew, in turn with the program's others, and waits for its proof. */
  send: (summary: string, action: Action) => Promise<unknown>;
  onWarning: (warning: string) => void;
  /** Learns that what the program has read may be of a lost branch, or was refused for a key that works again. */
  onRewind?: () => void;
};

const MAX_DELETIONS = 1_000;
const RETENTION_MS = 90 * 86_400_000;

const SUMMARIES: Record<string, string> = {
  removeDevice: "Remove a device",
  deletePost: "Delete a post",
  deleteAccount: "Delete your account",
};

const getAction = ({ transaction }: JournalEntry) => decodeBody(transaction).action;
const ofKind = (entries: JournalEntry[], kind: Action["case"]) => entries.filter((one) => getAction(one).case === kind);

/** `entries` are the person's without a document, oldest first. */
export async function resendActions(resender: Resender, entries: JournalEntry[], at: ChainPosition): Promise<void> {
  const { prover, storage, did } = resender;
  let history = await proveKeyHistory(prover, did);
  const operations = entries.filter((entry) => isLostOperation(entry, history));
  for (const entry of operations) await resendOperation(resender, entry, at);
  if (operations.length > 0) history = await proveKeyHistory(prover, did);

  const undone = await listUndone(resender, entries, history);
  for (const entry of undone) await signAgain(resender, entry);

  // Only what holds may go, or a device that was away for long would forget what the chain has lost meanwhile.
  const surplus = ofKind(entries, "deletePost").slice(0, -MAX_DELETIONS);
  const outdated = entries.filter((entry) => entry.timeMs < Date.now() - RETENTION_MS || surplus.includes(entry));
  await forget(
    storage,
    outdated.filter((entry) => !operations.includes(entry) && !undone.includes(entry)),
  );
}

function isLostOperation(entry: JournalEntry, { operations }: KeyHistory): boolean {
  const action = getAction(entry);
  if (action.case !== "keyOperation") return false;
  return !operations.slice(1).some((made) => equal(hashKeys(made), hashKeys(action.value)));
}

/** The sender is a rotation key with its own nonces, so no other lost transaction leaves a gap before this one. */
async function resendOperation(resender: Resender, entry: JournalEntry, at: ChainPosition): Promise<void> {
  const { prover, key, onWarning, onRewind } = resender;
  const { chain, heights } = prover.endpoint;
  try {
    const { transactionId } = await chain.submit({ transaction: chooseSpare(entry.transaction, entry.spares, at) });
    onWarning("The chain has gone back, and lost your change of keys. It is sent again.");
    const { receipt } = await chain.getTransaction({ id: transactionId, wait: true });
    if (receipt?.code !== "OK") return;
    heights.noteSent(receipt.height);
    await prover.prove(stateKey.identity(entry.person), receipt.height);
    onRewind?.();
  } catch (error) {
    if (isRetryable(error) || !getReason(error)) throw error;
    // With any other key, the person has moved on from this operation.
    if (!entry.subject.startsWith(didKey(key.publicKey))) return;
    onWarning(
      `The chain has lost your change of keys, and refuses it now (${getReason(error)}). ` +
        "Your former key works again: replace it with your recovery code.",
    );
  }
}

/** Lists the removals and deletions whose effect the state lacks, in the order in which to send them. */
async function listUndone(resender: Resender, entries: JournalEntry[], history: KeyHistory): Promise<JournalEntry[]> {
  const { prover, storage, did, key } = resender;
  const operations = ofKind(entries, "keyOperation");
  if (operations.length === entries.length) return [];
  const { devices, deletion } = await proveDevices(prover, did);
  const ownKey = didKey(key.publicKey);
  const isListed = (listed: string) => devices.some((device) => device.key === listed);
  if (deletion || (getLatest(history).signingKey !== ownKey && !isListed(ownKey))) return [];

  const undone: JournalEntry[] = [];
  for (const entry of ofKind(entries, "removeDevice").filter(({ subject }) => isListed(subject))) {
    // The person may have approved the device again on another machine.
    if (await proveAddedSince(prover, did, entry.subject, entry.timeMs)) await forget(storage, [entry]);
    else undone.push(entry);
  }
  const deletions = ofKind(entries, "deletePost");
  const posts = await Promise.all(deletions.map(({ subject }) => prover.prove(stateKey.post(subject))));
  const isPresent = posts.map(({ value }) => value !== null && !parsePost(value).isDeleted);
  undone.push(...deletions.filter((_, index) => isPresent[index]));

  for (const entry of ofKind(entries, "deleteAccount")) {
    // A key operation undoes a deletion on purpose, so one that follows it ends the entry.
    const signer = didKey(entry.transaction.signer);
    const isRestored =
      history.operations.slice(0, -1).some(({ signingKey }) => signingKey === signer) ||
      operations.some(({ timeMs }) => timeMs > entry.timeMs);
    if (isRestored) await forget(storage, [entry]);
    else if (signer === ownKey && (await isDeletionLost(resender, entry))) undone.push(entry);
  }
  return undone;
}

/** Ends the entry if the account lives on beyond the deletion's nonce, as it does after an undo. */
async function isDeletionLost({ prover, storage, did, onWarning }: Resender, entry: JournalEntry): Promise<boolean> {
  const { nonce, height } = await proveNonce(prover, did);
  if (nonce <= decodeBody(entry.transaction).nonce) return true;
  if ((await prover.prove(stateKey.deletion(did), height)).value) return false;
  onWarning("Your account is no longer deleted. If you have not restored it, delete it again.");
  await forget(storage, [entry]);
  return false;
}

/** The first bytes would not do: they share their nonces with lost posts and follows, and would wait behind a gap. */
async function signAgain(resender: Resender, entry: JournalEntry): Promise<void> {
  const { prover, did, key, send, onWarning } = resender;
  // The chain may have taken it after the state that was read, or the person has added the device again since.
  const { receipt, pending } = await prover.endpoint.chain.getTransaction({ id: entry.id });
  if (receipt?.code === "OK" || pending?.reason === "") return;
  const action = getAction(entry);
  const summary = SUMMARIES[action.case ?? ""] ?? "";
  onWarning(`The chain has gone back, and lost your action “${summary}”. It is sent again.`);
  if (action.case !== "deleteAccount") {
    await send(summary, action);
    return;
  }

  // An old proof looks like a loss. So the signature leaves the device only with a nonce that is stale on any chain
  // that has executed the first deletion.
  const again = createEntry(summary, did, action);
  const save = async () => {
    const isStaleAfterFirst = decodeBody(again.signed!.transaction).nonce <= decodeBody(entry.transaction).nonce;
    ensure(isStaleAfterFirst, "the account has acted since its deletion");
  };
  await deliver(resender, again, { key, save });
}

// Proves an account's key operations, and adds one: docs/spec/keys.md#key-operations.
import { Refusal } from "../node/errors.ts";
import type { Prover } from "../node/prover.ts";
import { didKey } from "../protocol/did.ts";
import {
  choosePrevious,
  getOperationKey,
  hashKeys,
  type KeyHistory,
  type KeyOperation,
  parseIdentity,
  parseOperation,
} from "../protocol/key-history.ts";
import { stateKey } from "../protocol/records.ts";
import { type Key, signConsent } from "../protocol/signing.ts";
import { deliver, type DeliveryOptions, type Destination } from "../transactions/delivery.ts";
import { createEntry } from "../transactions/entry.ts";

/** Most accounts have had no operation, so the pages begin small. */
const FIRST_PAGE_SIZE = 3;
const MAX_PAGE_SIZE = 50;

const REGISTRATION = { number: 0, previous: 0, signerRank: 0, timeMs: 0, isUndone: false };

/** Learns why an operation has to wait, and where a mined chain has it. */
export type Listeners = Pick<DeliveryOptions, "onRetry" | "onProgress" | "signal">;

/** `signer` is a rotation key of `previous`. `key` becomes the signing key, and `codeKey` the strongest rotation key. */
export type Replacement = { did: string; previous: KeyOperation; signer: Key; key: Key; codeKey: string };

/** Proves all operations of an account, and that no other follows. */
export async function proveKeyHistory(prover: Prover, did: string): Promise<KeyHistory> {
  const provePage = (from: number, length: number) =>
    Promise.all(Array.from({ length }, (_, index) => prover.prove(getOperationKey(did, from + index))));
  const [identity, firstPage] = await Promise.all([
    prover.prove(stateKey.identity(did)),
    provePage(0, FIRST_PAGE_SIZE),
  ]);
  if (!identity.value)
    throw new Refusal("DID_UNKNOWN", "This node does not know your account. It may still be catching up.");
  const operations: KeyOperation[] = [];
  for (let page = firstPage; ;) {
    for (const { value, basis } of page) {
      if (value) {
        operations.push(parseOperation(value));
        continue;
      }
      // The state holds operation 0 only once another follows.
      if (operations.length === 0) operations.push({ ...REGISTRATION, ...parseIdentity(identity.value) });
      return { operations, timeMs: Number(basis.timeMs) };
    }
    page = await provePage(operations.length, Math.min(operations.length, MAX_PAGE_SIZE));
  }
}

/** As `choosePrevious`, and throws if the code is of no use any more. */
export function requirePrevious(history: KeyHistory, codeKey: Key, wantsUndo: boolean): KeyOperation {
  const previous = choosePrevious(history, didKey(codeKey.publicKey), wantsUndo);
  if (!previous)
    throw new Refusal("RECOVERY_CODE_INVALID", "This code has been replaced for good. Only the newer code works.");
  return previous;
}

/** Sends an operation, and waits for its proof. */
export async function replaceKeys(to: Destination, replacement: Replacement, listeners: Listeners): Promise<void> {
  const { did, previous, signer, key, codeKey } = replacement;
  const signingKey = didKey(key.publicKey);
  const value = {
    identity: did,
    previous: previous.number,
    previousKeys: hashKeys(previous),
    signingKey,
    rotationKeys: [codeKey, signingKey],
    consent: await signConsent(key, to.prover.genesis.chainId, did),
  };
  const entry = createEntry("Replace your keys", didKey(signer.publicKey), { case: "keyOperation", value });
  await deliver(to, entry, { key: signer, ...listeners });
}

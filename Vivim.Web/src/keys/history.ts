// Proves an account's key operations, and adds one: docs/spec/keys.md#key-operations.
import { device } from "../device/device.ts";
import { prove } from "../node/facts.ts";
import { raiseMinHeight } from "../node/height.ts";
import { deliver, type DeliveryOptions } from "../outbox/delivery.ts";
import { createEntry } from "../outbox/entry.ts";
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

/** Most accounts have had no operation, so the pages begin small. */
const FIRST_PAGE_SIZE = 3;
const MAX_PAGE_SIZE = 50;

const REGISTRATION = { number: 0, previous: 0, signerRank: 0, timeMs: 0, isUndone: false };

/** Learns why an operation has to wait, and where a mined chain has it. */
export type Listeners = Pick<DeliveryOptions, "onRetry" | "onProgress" | "signal">;

/** `signer` is a rotation key of `previous`. `key` becomes the signing key, and `codeKey` the strongest rotation key. */
export type Replacement = { did: string; previous: KeyOperation; signer: Key; key: Key; codeKey: string };

/** Proves all operations of an account, and that no other follows. */
export async function proveKeyHistory(did: string): Promise<KeyHistory> {
  const provePage = (from: number, length: number) =>
    Promise.all(Array.from({ length }, (_, index) => prove(getOperationKey(did, from + index))));
  const [identity, firstPage] = await Promise.all([prove(stateKey.identity(did)), provePage(0, FIRST_PAGE_SIZE)]);
  if (!identity.value) throw new Error("This node does not know your account. It may still be catching up.");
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
  if (!previous) throw new Error("This code has been replaced for good. Only the newer code works.");
  return previous;
}

/** Sends an operation, and waits for its proof. It bypasses the outbox, which signs only with the session's key. */
export async function replaceKeys(replacement: Replacement, listeners: Listeners): Promise<void> {
  const { did, previous, signer, key, codeKey } = replacement;
  const signingKey = didKey(key.publicKey);
  const value = {
    identity: did,
    previous: previous.number,
    previousKeys: hashKeys(previous),
    signingKey,
    rotationKeys: [codeKey, signingKey],
    consent: await signConsent(key, device.genesis.chainId, did),
  };
  const entry = createEntry("Replace your keys", didKey(signer.publicKey), { case: "keyOperation", value });
  raiseMinHeight(await deliver(entry, { key: signer, ...listeners }));
}

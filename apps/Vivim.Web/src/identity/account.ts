// How a browser gets a key for an account that exists: docs/spec/keys.md.
import { proveDevices } from "@vivim/client/internal/keys/devices.ts";
import { type Listeners, proveKeyHistory, replaceKeys, requirePrevious } from "@vivim/client/internal/keys/history.ts";
import { completeDid, requireCode } from "@vivim/client/internal/keys/registration.ts";
import { keepOpeners } from "@vivim/client/internal/messages/openers.ts";
import { canRestore } from "@vivim/client/internal/protocol/deletion.ts";
import { didKey } from "@vivim/client/internal/protocol/did.ts";
import { getLatest } from "@vivim/client/internal/protocol/key-history.ts";
import { rotationKey, rotationSeed } from "@vivim/client/internal/protocol/recovery.ts";
import { type Key, keyFromSeed } from "@vivim/client/internal/protocol/signing.ts";
import { storage } from "../device/database.ts";
import { beginSession, device } from "../device/device.ts";
import { openOffer } from "../moving/offer.ts";
import { proveKeys } from "../node/facts.ts";
import { getDestination } from "../outbox/destination.ts";
import { formatDateTime } from "../text/format.ts";

/** What a recovery would do: how many devices it removes, and whether it undoes a change of keys or a deletion. */
export type RecoveryPreview = { deviceCount: number; isUndo: boolean; isRestore: boolean };

/** A seed is never stored: only the non-extractable keys that come from it. */
const generateSeed = () => crypto.getRandomValues(new Uint8Array(32));

/** Generates a key for this browser, and stores the form of it that opens sealed boxes. */
export async function generateKey(): Promise<Key> {
  const seed = generateSeed();
  await keepOpeners(storage, seed);
  return keyFromSeed(seed);
}

/** Stores a new key, which the account's signing key has yet to approve. */
export async function requestApproval(did: string): Promise<void> {
  const { signingKey } = await proveKeys(did);
  if (!signingKey) throw new Error("Nobody on this chain has that DID.");
  await beginSession({ did, key: await generateKey(), isConfirmed: false });
}

/** Says what a recovery by this code would do. Throws if it can do nothing. */
export async function previewRecovery(typedCode: string): Promise<RecoveryPreview> {
  const code = requireCode(typedCode);
  const did = await completeDid(device.prover, code.prefix);
  const [history, { devices, deletion }] = await Promise.all([
    proveKeyHistory(device.prover, did),
    proveDevices(device.prover, did),
  ]);
  if (deletion && !canRestore(deletion, history.timeMs)) {
    const date = formatDateTime(BigInt(deletion.timeMs));
    throw new Error(`This account was deleted on ${date}. It is too late to restore it: the 72 hours are over.`);
  }
  const previous = requirePrevious(history, await rotationKey(code.secret), false);
  return {
    deviceCount: devices.length,
    isUndo: previous !== getLatest(history),
    isRestore: deletion !== undefined,
  };
}

/** Makes a new key the signing key, which removes all devices. The code's key signs once and is not stored. */
export async function recoverAccount(typedCode: string, listeners: Listeners): Promise<void> {
  const code = requireCode(typedCode);
  const did = await completeDid(device.prover, code.prefix);
  const signer = await rotationKey(code.secret);
  const previous = requirePrevious(await proveKeyHistory(device.prover, did), signer, false);
  const seed = generateSeed();
  const key = await keyFromSeed(seed);
  // If the tab closes meanwhile, the new key is lost, and the same code recovers the account again.
  await replaceKeys(getDestination(), { did, previous, signer, key, codeKey: didKey(signer.publicKey) }, listeners);
  await keepOpeners(storage, seed, rotationSeed(code.secret));
  await beginSession({ did, key, isConfirmed: false });
  openOffer();
}

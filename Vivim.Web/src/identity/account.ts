// How a browser gets a key for an account that exists: docs/spec/keys.md.
import { beginSession, device } from "../device/device.ts";
import { proveDevices } from "../keys/devices.ts";
import { type Listeners, proveKeyHistory, replaceKeys, requirePrevious } from "../keys/history.ts";
import { keepOpeners } from "../messages/openers.ts";
import { openOffer } from "../moving/offer.ts";
import { proveKeys } from "../node/facts.ts";
import { identities } from "../node/identities.ts";
import { canRestore } from "../protocol/deletion.ts";
import { didKey, identifierOf } from "../protocol/did.ts";
import { ensure, equal, toHex } from "../protocol/encoding.ts";
import { getLatest } from "../protocol/key-history.ts";
import { parseCode, PREFIX_BYTES, rotationKey, rotationSeed } from "../protocol/recovery.ts";
import { type Key, keyFromSeed } from "../protocol/signing.ts";
import { formatDateTime } from "../text/format.ts";

/** What a recovery would do: whom it removes, and whether it undoes a change of keys or a deletion. */
export type RecoveryPreview = { removed: string[]; isUndo: boolean; isRestore: boolean };

/** A seed is never stored: only the non-extractable keys that come from it. */
const generateSeed = () => crypto.getRandomValues(new Uint8Array(32));

/** Generates a key for this browser, and stores the form of it that opens sealed boxes. */
export async function generateKey(): Promise<Key> {
  const seed = generateSeed();
  await keepOpeners(seed);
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
  const did = await completeDid(code.prefix);
  const [history, { devices, deletion }] = await Promise.all([proveKeyHistory(did), proveDevices(did)]);
  if (deletion && !canRestore(deletion, history.timeMs)) {
    const date = formatDateTime(BigInt(deletion.timeMs));
    throw new Error(`This account was deleted on ${date}. It is too late to restore it: the 72 hours are over.`);
  }
  const previous = requirePrevious(history, await rotationKey(code.secret), false);
  return {
    removed: devices.map(({ name }) => name),
    isUndo: previous !== getLatest(history),
    isRestore: deletion !== undefined,
  };
}

/** Makes a new key the signing key, which removes all devices. The code's key signs once and is not stored. */
export async function recoverAccount(typedCode: string, listeners: Listeners): Promise<void> {
  const code = requireCode(typedCode);
  const did = await completeDid(code.prefix);
  const signer = await rotationKey(code.secret);
  const previous = requirePrevious(await proveKeyHistory(did), signer, false);
  const seed = generateSeed();
  const key = await keyFromSeed(seed);
  // If the tab closes meanwhile, the new key is lost, and the same code recovers the account again.
  await replaceKeys({ did, previous, signer, key, codeKey: didKey(signer.publicKey) }, listeners);
  await keepOpeners(seed, rotationSeed(code.secret));
  await beginSession({ did, key, isConfirmed: false });
  openOffer();
}

/** Parses a typed recovery code, or throws. */
export function requireCode(typedCode: string): { secret: Uint8Array; prefix: Uint8Array } {
  const code = parseCode(typedCode);
  if (!code) throw new Error("This code has a typing error. Check all 12 groups of 4 letters and digits.");
  return code;
}

async function completeDid(prefix: Uint8Array): Promise<string> {
  const { did } = await identities.completeDid({ prefix: toHex(prefix) });
  if (!did) throw new Error(`No account on the chain ${device.genesis.chainId} has this code.`);
  ensure(equal(identifierOf(did).subarray(0, PREFIX_BYTES), prefix), "the DID does not belong to the code");
  return did;
}

// How a browser gets a key for an account that exists: docs/spec/keys.md.
import { beginSession, device } from "../device/device.ts";
import { type Listeners, proveKeyHistory, replaceKeys, requirePrevious } from "../keys/history.ts";
import { keepOpeners } from "../messages/openers.ts";
import { openOffer } from "../moving/offer.ts";
import { prove, proveKeys } from "../node/facts.ts";
import { identities } from "../node/identities.ts";
import { didKey, identifierOf } from "../protocol/did.ts";
import { ensure, equal, toHex } from "../protocol/encoding.ts";
import { getLatest } from "../protocol/key-history.ts";
import { parseDevices, stateKey } from "../protocol/records.ts";
import { parseCode, PREFIX_BYTES, rotationKey, rotationSeed } from "../protocol/recovery.ts";
import { type Key, keyFromSeed } from "../protocol/signing.ts";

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

/** Says what a recovery by this code would do: whom it removes, and whether it has to undo a change of keys. */
export async function previewRecovery(typedCode: string): Promise<{ removed: string[]; isUndo: boolean }> {
  const code = requireCode(typedCode);
  const did = await completeDid(code.prefix);
  const [history, { value }] = await Promise.all([proveKeyHistory(did), prove(stateKey.devices(did))]);
  const previous = requirePrevious(history, await rotationKey(code.secret), false);
  return { removed: parseDevices(value).map(({ name }) => name), isUndo: previous !== getLatest(history) };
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

// How a browser gets a key for an account that exists: docs/spec/keys.md.
import { beginSession, device } from "../device/device.ts";
import type { KeyOperationEntry } from "../gen/vivim/v1/identity_pb.js";
import { keepOpeners } from "../messages/openers.ts";
import { openOffer } from "../moving/offer.ts";
import { prove, proveKeys } from "../node/facts.ts";
import { identities } from "../node/identities.ts";
import { deliver, type DeliveryOptions } from "../outbox/delivery.ts";
import { createEntry } from "../outbox/entry.ts";
import { didKey, identifierOf, keyOf } from "../protocol/did.ts";
import { ensure, equal, sha256, toHex, u8 } from "../protocol/encoding.ts";
import { parseDevices, stateKey } from "../protocol/records.ts";
import { parseCode, PREFIX_BYTES, rotationKey, rotationSeed } from "../protocol/recovery.ts";
import { type Key, keyFromSeed, signConsent } from "../protocol/signing.ts";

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

/** Names the approved devices and AI clients that a recovery by this code would remove. */
export async function listRemovedDevices(typedCode: string): Promise<string[]> {
  const { value } = await prove(stateKey.devices(await completeDid(requireCode(typedCode).prefix)));
  return parseDevices(value).map(({ name }) => name);
}

/** Makes a new key the signing key, which removes all devices. The code's key signs once and is not stored. */
export async function recoverAccount(
  typedCode: string,
  listeners: Pick<DeliveryOptions, "onRetry" | "onProgress">,
): Promise<void> {
  const code = requireCode(typedCode);
  const did = await completeDid(code.prefix);
  const recoveryKey = await rotationKey(code.secret);
  const sender = didKey(recoveryKey.publicKey);
  const latest = await fetchLatestOperation(did);
  // Whoever holds a stronger key could undo this operation.
  if (latest.rotationKeys[0] !== sender) {
    throw new Error(
      "This code has been replaced. If you did not replace it, run “vivim id undo” within 72 hours of the change.",
    );
  }

  const seed = generateSeed();
  const key = await keyFromSeed(seed);
  const signingKey = didKey(key.publicKey);
  const value = {
    identity: did,
    previous: latest.number,
    previousKeys: sha256(keyOf(latest.signingKey), u8(latest.rotationKeys.length), ...latest.rotationKeys.map(keyOf)),
    signingKey,
    rotationKeys: [sender, signingKey],
    consent: await signConsent(key, device.genesis.chainId, did),
  };
  // If the tab closes meanwhile, the new key is lost, and the same code recovers the account again.
  await deliver(createEntry("Recover your account", sender, { case: "keyOperation", value }), {
    key: recoveryKey,
    ...listeners,
  });
  await keepOpeners(seed, rotationSeed(code.secret));
  await beginSession({ did, key, isConfirmed: false });
  openOffer();
}

function requireCode(typedCode: string): { secret: Uint8Array; prefix: Uint8Array } {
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

/** This needs no proof: the chain refuses an operation that follows keys which were never in force. */
async function fetchLatestOperation(did: string): Promise<KeyOperationEntry> {
  let from = 0;
  for (;;) {
    const { operations, hasMore } = await identities.listKeyOperations({ did, from });
    const last = operations.at(-1);
    ensure(last && last.number >= from, "the identity has no key operations");
    if (!hasMore) return last;
    from = last.number + 1;
  }
}

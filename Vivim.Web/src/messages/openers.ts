// No script can read a browser's signing key, so its X25519 form must be made while the seed is still at hand.
import { ed25519 } from "@noble/curves/ed25519.js";
import { concat, fromHex } from "../protocol/encoding.ts";
import { type Opener, openMessages } from "./database.ts";

/** What PKCS #8 puts before an X25519 key: RFC 8410 §7. */
const PKCS8_PREFIX = fromHex("302e020100300506032b656e04220420");

/** Derives the non-extractable key that opens what is sealed to an Ed25519 key. */
export async function deriveOpener(seed: Uint8Array): Promise<Opener> {
  const pkcs8 = concat(PKCS8_PREFIX, ed25519.utils.toMontgomerySecret(seed));
  return {
    publicKey: ed25519.utils.toMontgomery(ed25519.getPublicKey(seed)),
    privateKey: await crypto.subtle.importKey("pkcs8", pkcs8, "X25519", false, ["deriveBits"]),
  };
}

/**
 * Keeps the opener of a new key, and of the recovery key that has made it. A browser that cannot store them still
 * reads all that is sent after it has published its key package.
 */
export async function keepOpeners(seed: Uint8Array, recoverySeed?: Uint8Array): Promise<void> {
  try {
    const openers = [await deriveOpener(seed)];
    if (recoverySeed) openers.push({ ...(await deriveOpener(recoverySeed)), isBorrowed: true });
    const database = await openMessages(ed25519.getPublicKey(seed));
    await database.put("records", openers, "openers");
    database.close();
  } catch (error) {
    console.warn(error);
  }
}

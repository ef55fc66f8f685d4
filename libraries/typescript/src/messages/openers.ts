// No script can read a browser's signing key, so its X25519 form must be made while the seed is still at hand.
import { ed25519 } from "@noble/curves/ed25519.js";
import { concat, fromHex } from "../protocol/encoding.ts";
import type { DeviceStorage } from "../storage/storage.ts";
import {
  type Database,
  type Opener,
  openMessages,
  readRecord,
  type StoredOpener,
  type WrappedOpener,
} from "./database.ts";

/** What PKCS #8 puts before an X25519 key: RFC 8410 §7. */
const PKCS8_PREFIX = fromHex("302e020100300506032b656e04220420");

const IV_BYTES = 12;

/** X25519 ignores the lowest bit: RFC 7748 §5. Setting it avoids a leading zero, which WebKitGTK cannot unwrap. */
const avoidZero = (secret: Uint8Array) => secret.with(0, secret[0]! | 1);
const toPkcs8 = (seed: Uint8Array) => concat(PKCS8_PREFIX, avoidZero(ed25519.utils.toMontgomerySecret(seed)));
const toPublicKey = (seed: Uint8Array) => ed25519.utils.toMontgomery(ed25519.getPublicKey(seed));
const importPkcs8 = (pkcs8: BufferSource) => crypto.subtle.importKey("pkcs8", pkcs8, "X25519", false, ["deriveBits"]);
const encodeOpener = async (seed: Uint8Array) => ({ publicKey: toPublicKey(seed), pkcs8: toPkcs8(seed) });

/** Derives the non-extractable key that opens what is sealed to an Ed25519 key. */
export async function deriveOpener(seed: Uint8Array): Promise<Opener> {
  return {
    publicKey: toPublicKey(seed),
    privateKey: await importPkcs8(toPkcs8(seed)),
  };
}

/** Only a fallback, because a script of this origin could unwrap the key as an extractable one. */
async function deriveWrappedOpener(seed: Uint8Array): Promise<WrappedOpener> {
  const usages: KeyUsage[] = ["encrypt", "unwrapKey"];
  const wrappingKey = await crypto.subtle.generateKey({ name: "AES-GCM", length: 256 }, false, usages);
  const iv = crypto.getRandomValues(new Uint8Array(IV_BYTES));
  const wrapped = await crypto.subtle.encrypt({ name: "AES-GCM", iv }, wrappingKey, toPkcs8(seed));
  return { publicKey: toPublicKey(seed), wrappingKey, iv, wrapped };
}

/** Makes a stored opener usable. */
export async function restoreOpener(stored: StoredOpener): Promise<Opener> {
  if ("privateKey" in stored) return stored;
  if ("pkcs8" in stored) return { ...stored, privateKey: await importPkcs8(stored.pkcs8) };
  const { wrappingKey, iv, wrapped, ...rest } = stored;
  const cipher = { name: "AES-GCM", iv };
  const usages: KeyUsage[] = ["deriveBits"];
  const privateKey = await crypto.subtle.unwrapKey("pkcs8", wrapped, wrappingKey, cipher, "X25519", false, usages);
  return { ...rest, privateKey };
}

/** Stores the opener of a key, and of a recovery key, in the first form that this browser reads back. */
export async function storeOpeners(database: Database, seed: Uint8Array, recoverySeed?: Uint8Array): Promise<void> {
  if (await storeAs(deriveOpener, database, seed, recoverySeed).catch(() => false)) return;
  if (await storeAs(deriveWrappedOpener, database, seed, recoverySeed)) return;
  throw new Error("This browser cannot store the keys that open boxes.");
}

async function storeAs(
  derive: (seed: Uint8Array) => Promise<StoredOpener>,
  database: Database,
  seed: Uint8Array,
  recoverySeed?: Uint8Array,
): Promise<boolean> {
  const openers = [await derive(seed)];
  if (recoverySeed) openers.push({ ...(await derive(recoverySeed)), isBorrowed: true });
  await database.put("records", openers, "openers");
  // Safari stores a value with an X25519 key without an error, and reads the whole value back as null.
  return Array.isArray(await readRecord(database, "openers"));
}

/**
 * Keeps the opener of a new key, and of the recovery key that has made it. A browser that cannot store them still
 * reads all that is sent after it has published its key package.
 */
export async function keepOpeners(storage: DeviceStorage, seed: Uint8Array, recoverySeed?: Uint8Array): Promise<void> {
  try {
    const database = await openMessages(storage, ed25519.getPublicKey(seed));
    const stored = storage.keepsCryptoKeys
      ? storeOpeners(database, seed, recoverySeed)
      : storeAs(encodeOpener, database, seed, recoverySeed);
    await stored.finally(() => database.close());
  } catch (error) {
    console.warn(error);
  }
}

/** Lends a recovery key's opener to a stored key, in the form that this browser has proven to read back. */
export async function borrowOpener(
  storage: DeviceStorage,
  publicKey: Uint8Array,
  recoverySeed: Uint8Array,
): Promise<void> {
  const database = await openMessages(storage, publicKey);
  try {
    const [own] = (await readRecord(database, "openers")) ?? [];
    if (!own) return;
    const borrowed = await ("privateKey" in own ? deriveOpener : deriveWrappedOpener)(recoverySeed);
    await database.put("records", [own, { ...borrowed, isBorrowed: true }], "openers");
  } finally {
    database.close();
  }
}

// Verifies Ed25519 signatures: docs/spec/encoding.md#rules.
import { ed25519, ED25519_TORSION_SUBGROUP } from "@noble/curves/ed25519.js";
import { bytesToNumberLE } from "@noble/curves/utils.js";
import { sha512 } from "@noble/hashes/sha2.js";
import { concat, fromHex, toHex } from "./encoding.ts";

const { Point } = ed25519;

const MAX_IMPORTED_KEYS = 1_024;

/** A point is encoded as its y, below the sign of its x. */
const readY = (point: Uint8Array) => BigInt.asUintN(255, bytesToNumberLE(point));

const SMALL_ORDER_YS = new Set(ED25519_TORSION_SUBGROUP.map((point) => readY(fromHex(point))));

/** A weak key is undefined here. */
const importedKeys = new Map<string, Promise<CryptoKey> | undefined>();

/**
 * Accepts the signatures that libsodium accepts, by the equation of RFC 8032 §5.1.7 without the cofactor.
 * No library's own check does that. WebCrypto may accept points of small order, and noble multiplies by the cofactor.
 */
export function isSignedBy(key: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
  const r = signature.subarray(0, 32);
  const s = bytesToNumberLE(signature.subarray(32));
  if (!isStrongPoint(key) || !isStrongPoint(r) || s >= Point.Fn.ORDER) return false;
  const k = Point.Fn.create(bytesToNumberLE(sha512(concat(r, key, message))));
  return Point.BASE.multiplyUnsafe(s).equals(Point.fromBytes(r).add(Point.fromBytes(key).multiplyUnsafe(k)));
}

/**
 * As `isSignedBy`, and many times as fast for a key that has signed before. WebCrypto checks the same equation, so only
 * the cases that it may let pass are checked here.
 */
export async function isSignedByAsync(key: Uint8Array, message: Uint8Array, signature: Uint8Array): Promise<boolean> {
  if (signature.length !== 64 || bytesToNumberLE(signature.subarray(32)) >= Point.Fn.ORDER) return false;
  const y = readY(signature.subarray(0, 32));
  if (y >= Point.Fp.ORDER || SMALL_ORDER_YS.has(y)) return false;
  const imported = await importKey(key);
  return imported !== undefined && crypto.subtle.verify("Ed25519", imported, concat(signature), concat(message));
}

function importKey(key: Uint8Array): Promise<CryptoKey> | undefined {
  const name = toHex(key);
  if (!importedKeys.has(name)) {
    if (importedKeys.size === MAX_IMPORTED_KEYS) importedKeys.clear();
    const imported = isStrongPoint(key)
      ? crypto.subtle.importKey("raw", concat(key), "Ed25519", false, ["verify"])
      : undefined;
    importedKeys.set(name, imported);
  }
  return importedKeys.get(name);
}

function isStrongPoint(bytes: Uint8Array): boolean {
  return ed25519.utils.isValidPublicKey(bytes, false) && !Point.fromBytes(bytes).isSmallOrder();
}

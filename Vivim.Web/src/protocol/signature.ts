// Verifies Ed25519 signatures: docs/spec/encoding.md#rules.
import { ed25519 } from "@noble/curves/ed25519.js";
import { bytesToNumberLE } from "@noble/curves/utils.js";
import { sha512 } from "@noble/hashes/sha2.js";
import { concat } from "./encoding.ts";

const { Point } = ed25519;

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

function isStrongPoint(bytes: Uint8Array): boolean {
  return ed25519.utils.isValidPublicKey(bytes, false) && !Point.fromBytes(bytes).isSmallOrder();
}

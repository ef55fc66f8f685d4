// The recovery code: docs/spec/recovery.md.
import { hkdf } from "@noble/hashes/hkdf.js";
import { sha256 as hash } from "@noble/hashes/sha2.js";
import { base32crockford } from "@scure/base";
import { concat, equal, sha256, text, utf8 } from "./encoding.ts";
import { type Key, keyFromSeed } from "./signing.ts";

export const SECRET_BYTES = 16;
export const PREFIX_BYTES = 10;

const DOMAIN = "vivim/recovery/v1";

const checksum = (secret: Uint8Array, prefix: Uint8Array) => sha256(text(DOMAIN), secret, prefix).subarray(0, 4);

export const rotationKey = (secret: Uint8Array): Promise<Key> => keyFromSeed(hkdf(hash, secret, utf8(DOMAIN), utf8("rotation"), 32));

export function formatCode(secret: Uint8Array, identifier: Uint8Array): string {
  const prefix = identifier.subarray(0, PREFIX_BYTES);
  return base32crockford.encode(concat(secret, prefix, checksum(secret, prefix))).match(/.{4}/g)!.join("-");
}

/** Undefined if the code has a typing error. */
export function parseCode(code: string): { secret: Uint8Array; prefix: Uint8Array } | undefined {
  const characters = code.replace(/[\s-]/g, "");
  if (!/^[0-9a-tv-z]{48}$/i.test(characters)) return undefined;
  const bytes = base32crockford.decode(characters);
  const [secret, prefix] = [bytes.slice(0, SECRET_BYTES), bytes.slice(SECRET_BYTES, SECRET_BYTES + PREFIX_BYTES)];
  return equal(checksum(secret, prefix), bytes.subarray(-4)) ? { secret, prefix } : undefined;
}

// The recovery code: docs/spec/recovery.md.
import { hkdf } from "@noble/hashes/hkdf.js";
import { sha256 as hash } from "@noble/hashes/sha2.js";
import { base32crockford } from "@scure/base";
import { concat, equal, sha256, text, utf8 } from "./encoding.ts";
import { cleanCode } from "./pasted.ts";
import { type Key, keyFromSeed } from "./signing.ts";

export const SECRET_BYTES = 16;
export const PREFIX_BYTES = 10;

const DOMAIN = "vivim/recovery/v1";

const checksum = (secret: Uint8Array, prefix: Uint8Array) => sha256(text(DOMAIN), secret, prefix).subarray(0, 4);

/** Derives the seed of the identity's strongest rotation key from the code's secret. */
export const rotationSeed = (secret: Uint8Array): Uint8Array => hkdf(hash, secret, utf8(DOMAIN), utf8("rotation"), 32);

/** Derives that key. */
export const rotationKey = (secret: Uint8Array): Promise<Key> => keyFromSeed(rotationSeed(secret));

/** Formats a code as 12 groups of 4 characters. */
export function formatCode(secret: Uint8Array, identifier: Uint8Array): string {
  const prefix = identifier.subarray(0, PREFIX_BYTES);
  const characters = base32crockford.encode(concat(secret, prefix, checksum(secret, prefix)));
  return characters.replace(/.{4}(?!$)/g, "$&-");
}

/** Whether a text is a code's last two groups or more. Case, spaces, hyphens and look-alike letters do not matter. */
export function isEndOfCode(typed: string, code: string): boolean {
  const end = cleanCode(typed).replaceAll("-", "").toUpperCase().replaceAll("O", "0").replace(/[IL]/g, "1");
  return end.length >= 8 && code.replaceAll("-", "").endsWith(end);
}

/** Returns undefined if the code has a typing error. */
export function parseCode(code: string): { secret: Uint8Array; prefix: Uint8Array } | undefined {
  const characters = cleanCode(code).replaceAll("-", "");
  if (!/^[0-9a-tv-z]{48}$/i.test(characters)) return undefined;
  const bytes = base32crockford.decode(characters);
  const secret = bytes.slice(0, SECRET_BYTES);
  const prefix = bytes.slice(SECRET_BYTES, SECRET_BYTES + PREFIX_BYTES);
  return equal(checksum(secret, prefix), bytes.subarray(-4)) ? { secret, prefix } : undefined;
}

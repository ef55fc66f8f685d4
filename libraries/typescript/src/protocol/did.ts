// DIDs as text: docs/spec/encoding.md#dids.
import { base32nopad, base58 } from "@scure/base";
import { concat, ensure, sha256, text, u8 } from "./encoding.ts";
import { cleanCode } from "./pasted.ts";

const DID_KEY_METHOD = 1;
const DID_VIVIM_METHOD = 2;

/** Matches a did:vivim within a text. */
export const DID = /did:vivim:b[a-z2-7]{51}[aq]/;

/** Whether the whole text is a did:vivim. */
export const isDid = (value: string): boolean => DID.exec(value)?.[0] === value;

/** Formats a 32-byte identifier as a did:vivim. */
export const didVivim = (identifier: Uint8Array): string =>
  `did:vivim:b${base32nopad.encode(identifier).toLowerCase()}`;

/** Formats an Ed25519 public key as a did:key. */
export const didKey = (key: Uint8Array): string => `did:key:z${base58.encode(concat(Uint8Array.of(0xed, 0x01), key))}`;

/** The did:vivim that the bytes of a RegisterIdentity message create. */
export const didOf = (registration: Uint8Array): string => didVivim(sha256(text("vivim/did/v1"), registration));

/** Parses a did:key into its public key. */
export function keyOf(did: string): Uint8Array {
  ensure(/^did:key:z[1-9A-HJ-NP-Za-km-z]{47}$/.test(did), `${did} is not a did:key`);
  const key = base58.decode(did.slice("did:key:z".length)).slice(2);
  ensure(key.length === 32 && didKey(key) === did, `${did} is not a did:key`);
  return key;
}

/** Parses a pasted did:key. Returns undefined if the text is none. */
export function parseDidKey(pasted: string): string | undefined {
  try {
    return didKey(keyOf(cleanCode(pasted)));
  } catch {
    return undefined;
  }
}

const cleanDid = (pasted: string) => cleanCode(pasted).toLowerCase().replace(/^@/, "");

/** Parses a pasted did:vivim, also in the form of a mention. Returns undefined if the text is none. */
export function parseDid(pasted: string): string | undefined {
  const did = cleanDid(pasted);
  return isDid(did) ? did : undefined;
}

/** Parses a pasted short DID, as the app or the CLI shows it, into the first 10 bytes of its identifier. */
export function parseShortDid(value: string): Uint8Array | undefined {
  const letters = /^(?:did:vivim:)?b([a-z2-7]{16})$/.exec(cleanDid(value))?.[1];
  return letters ? base32nopad.decode(letters.toUpperCase()) : undefined;
}

/** Parses a did:vivim into its 32-byte identifier. */
export function identifierOf(did: string): Uint8Array {
  ensure(isDid(did), `${did} is not a did:vivim`);
  return base32nopad.decode(did.slice("did:vivim:b".length).toUpperCase());
}

/** Encodes a did:vivim or a did:key as its method and its 32 bytes. */
export function encodeDid(did: string): Uint8Array {
  return isDid(did) ? concat(u8(DID_VIVIM_METHOD), identifierOf(did)) : concat(u8(DID_KEY_METHOD), keyOf(did));
}

// Signs transactions, tokens and consents with a WebCrypto key: docs/spec/encoding.md#signing.
import { base64urlnopad } from "@scure/base";
import { didKey, identifierOf } from "./did.ts";
import { concat, frame, fromHex, sha256, text, toHex, u8, u64 } from "./encoding.ts";
import { cleanCode } from "./pasted.ts";

/** No script can read the private key. */
export type Key = { privateKey: CryptoKey; publicKey: Uint8Array };

/** A transaction's id in hexadecimal, and the fields of its SignedTransaction. */
export type Signed = { id: string; transaction: { body: Uint8Array; signer: Uint8Array; signature: Uint8Array } };

/** What a friend request says. */
export type FriendTerms = { requester: string; addressee: string; height: bigint; expiresMs: bigint };

/** What PKCS #8 puts before an Ed25519 seed: RFC 8410 §7. */
const PKCS8_PREFIX = fromHex("302e020100300506032b657004220420");

const DID_KEY_METHOD = 1;

/** Generates a non-extractable key. */
export async function newKey(): Promise<Key> {
  const pair = (await crypto.subtle.generateKey("Ed25519", false, ["sign", "verify"])) as CryptoKeyPair;
  const publicKey = new Uint8Array(await crypto.subtle.exportKey("raw", pair.publicKey));
  return { privateKey: pair.privateKey, publicKey };
}

/** Imports a 32-byte seed as a non-extractable key. */
export async function keyFromSeed(seed: Uint8Array): Promise<Key> {
  const pkcs8 = concat(PKCS8_PREFIX, seed);
  const privateKey = await crypto.subtle.importKey("pkcs8", pkcs8, "Ed25519", false, ["sign"]);
  // WebCrypto reveals the public key of a seed only in an export.
  const extractable = await crypto.subtle.importKey("pkcs8", pkcs8, "Ed25519", true, ["sign"]);
  const { x } = await crypto.subtle.exportKey("jwk", extractable);
  return { privateKey, publicKey: base64urlnopad.decode(x!) };
}

/** Signs a framed message. */
export async function sign(key: Key, message: Uint8Array<ArrayBuffer>): Promise<Uint8Array> {
  return new Uint8Array(await crypto.subtle.sign("Ed25519", key.privateKey, message));
}

/** Signs the bytes of a TransactionBody. */
export async function signTransaction(key: Key, chainId: string, body: Uint8Array): Promise<Signed> {
  const message = frame("vivim/transaction/v1", chainId, body);
  const signature = await sign(key, message);
  return { id: toHex(sha256(message)), transaction: { body, signer: key.publicKey, signature } };
}

/** Signs a caller token for a host name: docs/spec/tokens.md. */
export async function signToken(
  key: Key,
  chainId: string,
  host: string,
  issuedAtMs: number,
  lifetimeMs: number,
): Promise<string> {
  const expiresAtMs = issuedAtMs + lifetimeMs;
  const body = concat(text(host), u8(DID_KEY_METHOD), key.publicKey, u64(BigInt(issuedAtMs)), u64(BigInt(expiresAtMs)));
  const signature = await sign(key, frame("vivim/caller-token/v1", chainId, body));
  return base64urlnopad.encode(concat(text(chainId), body, signature));
}

/** The message by which a key agrees to sign for an identity: docs/spec/keys.md#consent. */
export function encodeConsent(chainId: string, did: string): Uint8Array<ArrayBuffer> {
  return frame("vivim/key-consent/v1", chainId, identifierOf(did));
}

/** Signs the key's consent to act for an identity. */
export function signConsent(key: Key, chainId: string, did: string): Promise<Uint8Array> {
  return sign(key, encodeConsent(chainId, did));
}

/** Signs a friend request, and returns the fields of its FriendConsent: docs/spec/friends.md#the-consent. */
export async function signFriendConsent(
  key: Key,
  chainId: string,
  terms: FriendTerms,
): Promise<FriendTerms & { key: string; signature: Uint8Array }> {
  const { requester, addressee, height, expiresMs } = terms;
  const body = concat(identifierOf(requester), identifierOf(addressee), u64(height), u64(expiresMs));
  const signature = await sign(key, frame("vivim/friend-consent/v1", chainId, body));
  return { ...terms, key: didKey(key.publicKey), signature };
}

/** Makes the line that `vivim device add` prints, and that `vivim device approve` takes. */
export async function deviceRequest(key: Key, chainId: string, did: string): Promise<string> {
  const consent = await signConsent(key, chainId, did);
  return `device:${base64urlnopad.encode(concat(key.publicKey, consent))}`;
}

/** The 25 digits, or 83 bits, that both screens show of a request: docs/spec/keys.md#linking. */
export function deviceCheck(did: string, publicKey: Uint8Array): string {
  const hash = sha256(text("vivim/device-check/v1"), identifierOf(did), publicKey);
  const digits = `${BigInt(`0x${toHex(hash)}`) % 10n ** 25n}`.padStart(25, "0");
  return digits.replace(/.{5}(?!$)/g, "$& ");
}

/** Parses a pasted device request. Returns undefined if the text is none. */
export function parseDeviceRequest(request: string): { publicKey: Uint8Array; consent: Uint8Array } | undefined {
  // Smart punctuation joins two hyphens into one dash. The length tells whether it has.
  const readings = [request, request.replace(/\u2014/g, "--"), request.replace(/[\u2013\u2014]/g, "--")];
  const encoded = readings.map((reading) => /^device:([\w-]{128})$/i.exec(cleanCode(reading))?.[1]).find(Boolean);
  if (!encoded) return undefined;
  const bytes = base64urlnopad.decode(encoded);
  return { publicKey: bytes.slice(0, 32), consent: bytes.slice(32) };
}

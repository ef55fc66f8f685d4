// What a person's key signs: transactions, tokens and consents (docs/spec/encoding.md#signing). WebCrypto holds the key.
import { base64urlnopad } from "@scure/base";
import { identifierOf } from "./did.ts";
import { concat, frame, fromHex, sha256, text, toHex, u8, u64 } from "./encoding.ts";

/** No script can read the private key. */
export type Key = { privateKey: CryptoKey; publicKey: Uint8Array };

/** What PKCS #8 puts before an Ed25519 seed: RFC 8410 §7. */
const PKCS8_PREFIX = fromHex("302e020100300506032b657004220420");

const DID_KEY_METHOD = 1;

export async function newKey(): Promise<Key> {
  const { privateKey, publicKey } = (await crypto.subtle.generateKey("Ed25519", false, ["sign", "verify"])) as CryptoKeyPair;
  return { privateKey, publicKey: new Uint8Array(await crypto.subtle.exportKey("raw", publicKey)) };
}

export async function keyFromSeed(seed: Uint8Array): Promise<Key> {
  const load = (isExtractable: boolean) => crypto.subtle.importKey("pkcs8", concat(PKCS8_PREFIX, seed), "Ed25519", isExtractable, ["sign"]);
  // WebCrypto tells the public key of a seed only within an export.
  const { x } = await crypto.subtle.exportKey("jwk", await load(true));
  return { privateKey: await load(false), publicKey: base64urlnopad.decode(x!) };
}

const sign = async (key: Key, message: Uint8Array<ArrayBuffer>) =>
  new Uint8Array(await crypto.subtle.sign("Ed25519", key.privateKey, message));

/** Takes the bytes of a TransactionBody. Returns the transaction's id in hexadecimal, and the fields of a SignedTransaction. */
export async function signTransaction(key: Key, chainId: string, body: Uint8Array) {
  const message = frame("vivim/transaction/v1", chainId, body);
  return { id: toHex(sha256(message)), transaction: { body, signer: key.publicKey, signature: await sign(key, message) } };
}

/** A caller token for a host name: docs/spec/tokens.md. */
export async function signToken(key: Key, chainId: string, host: string, issuedAtMs: number, lifetimeMs: number): Promise<string> {
  const body = concat(text(host), u8(DID_KEY_METHOD), key.publicKey, u64(BigInt(issuedAtMs)), u64(BigInt(issuedAtMs + lifetimeMs)));
  return base64urlnopad.encode(concat(text(chainId), body, await sign(key, frame("vivim/caller-token/v1", chainId, body))));
}

/** A key's agreement to sign for an identity: docs/spec/keys.md#consent. */
export const signConsent = (key: Key, chainId: string, did: string) => sign(key, frame("vivim/key-consent/v1", chainId, identifierOf(did)));

/** The line that `vivim device add` prints, and that `vivim device approve` takes. */
export const deviceRequest = async (key: Key, chainId: string, did: string): Promise<string> =>
  `device:${base64urlnopad.encode(concat(key.publicKey, await signConsent(key, chainId, did)))}`;

/** Undefined if the text is no such line. */
export function parseDeviceRequest(request: string): { publicKey: Uint8Array; consent: Uint8Array } | undefined {
  const encoded = /^device:([\w-]{128})$/.exec(request)?.[1];
  const bytes = encoded ? base64urlnopad.decode(encoded) : undefined;
  return bytes && { publicKey: bytes.slice(0, 32), consent: bytes.slice(32) };
}

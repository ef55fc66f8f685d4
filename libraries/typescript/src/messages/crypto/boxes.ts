// What does not go through MLS: docs/spec/messages.md#boxes. A box opens only in an entry of its circle and sender.
import { create } from "@bufbuild/protobuf";
import { Aes128Gcm, CipherSuite, DhkemX25519HkdfSha256, HkdfSha256 } from "@hpke/core";
import {
  type KeyedBox,
  KeyedBoxSchema,
  RecipientKeySchema,
  type SealedBox,
  SealedBoxSchema,
} from "../../gen/vivim/v1/circle_pb.js";
import { concat, equal, Invalid, sha256, text } from "../../protocol/encoding.ts";
import { randomBytes } from "../bytes.ts";
import type { Opener } from "../database.ts";

/** The entry that a box belongs to, or the encoded context of a box outside circles. */
export type Context = { circle: string; sender: string } | Uint8Array;

/** The size of a symmetric key, in bytes. */
export const KEY_BYTES = 32;

const NONCE_BYTES = 12;

const hpke = new CipherSuite({ kem: new DhkemX25519HkdfSha256(), kdf: new HkdfSha256(), aead: new Aes128Gcm() });

/** The id by which a box names its key. */
export const identify = (key: Uint8Array): Uint8Array => sha256(key).slice(0, 8);

const encodeContext = (context: Context) =>
  context instanceof Uint8Array
    ? concat(context)
    : concat(text("vivim/box/v1"), text(context.circle), text(context.sender));
const toBuffer = (bytes: Uint8Array) => concat(bytes).buffer;

/** Imports a key for AES-256-GCM. */
export function importKey(key: Uint8Array): Promise<CryptoKey> {
  return crypto.subtle.importKey("raw", concat(key), "AES-GCM", false, ["encrypt", "decrypt"]);
}

/** Makes an opener of a key package's init key. */
export async function importOpener(publicKey: Uint8Array, privateKey: Uint8Array): Promise<Opener> {
  return { publicKey, privateKey: await hpke.kem.deserializePrivateKey(toBuffer(privateKey)) };
}

/** Encrypts once, and seals the key to each X25519 key. One member's useless key must not silence the others. */
export async function seal(context: Context, plaintext: Uint8Array, recipients: Uint8Array[]): Promise<SealedBox> {
  const key = randomBytes(KEY_BYTES);
  const info = encodeContext(context).buffer;
  const sealed = await Promise.allSettled(
    recipients.map(async (recipient) => {
      const recipientPublicKey = await hpke.kem.deserializePublicKey(toBuffer(recipient));
      const { enc, ct } = await hpke.seal({ recipientPublicKey, info }, key.buffer);
      const fields = { recipient: identify(recipient), kemOutput: new Uint8Array(enc), ciphertext: new Uint8Array(ct) };
      return create(RecipientKeySchema, fields);
    }),
  );
  const keys = sealed.flatMap((result) => (result.status === "fulfilled" ? result.value : []));
  return create(SealedBoxSchema, { keys, ciphertext: await encrypt(context, plaintext, key) });
}

/** Returns undefined if the box is sealed to none of the openers. Throws Invalid if it has been altered. */
export async function open(context: Context, box: SealedBox, openers: Opener[]): Promise<Uint8Array | undefined> {
  for (const { publicKey, privateKey } of openers) {
    const id = identify(publicKey);
    const own = box.keys.find(({ recipient }) => equal(recipient, id));
    if (!own) continue;
    const recipientKey = { privateKey, publicKey: await hpke.kem.deserializePublicKey(toBuffer(publicKey)) };
    const parameters = { recipientKey, enc: toBuffer(own.kemOutput), info: encodeContext(context).buffer };
    const key = await hpke.open(parameters, toBuffer(own.ciphertext)).catch(throwAltered);
    return decrypt(context, box.ciphertext, new Uint8Array(key));
  }
  return undefined;
}

/** Encrypts with an audience's key. */
export async function lock(context: Context, plaintext: Uint8Array, key: Uint8Array): Promise<KeyedBox> {
  return create(KeyedBoxSchema, { keyId: identify(key), ciphertext: await encrypt(context, plaintext, key) });
}

/** Returns undefined if the box has none of the keys. Throws Invalid if it has been altered. */
export async function unlock(context: Context, box: KeyedBox, keys: Uint8Array[]): Promise<Uint8Array | undefined> {
  const key = keys.find((one) => equal(identify(one), box.keyId));
  return key && decrypt(context, box.ciphertext, key);
}

async function encrypt(context: Context, plaintext: Uint8Array, key: Uint8Array): Promise<Uint8Array> {
  const iv = randomBytes(NONCE_BYTES);
  const algorithm = { name: "AES-GCM", iv, additionalData: encodeContext(context) };
  return concat(iv, new Uint8Array(await crypto.subtle.encrypt(algorithm, await importKey(key), concat(plaintext))));
}

async function decrypt(context: Context, box: Uint8Array, key: Uint8Array): Promise<Uint8Array> {
  if (key.length !== KEY_BYTES) throwAltered();
  const algorithm = { name: "AES-GCM", iv: box.slice(0, NONCE_BYTES), additionalData: encodeContext(context) };
  const opened = crypto.subtle.decrypt(algorithm, await importKey(key), box.slice(NONCE_BYTES));
  return new Uint8Array(await opened.catch(throwAltered));
}

function throwAltered(): never {
  throw new Invalid("the ciphertext has been altered");
}

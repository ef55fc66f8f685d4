// Ed25519 over the signing frame: docs/spec/encoding.md#signing.
import { createPublicKey, verify } from "node:crypto";
import { create, toBinary } from "@bufbuild/protobuf";
import { ed25519 } from "@noble/curves/ed25519.js";
import { concat, sha256, text } from "./encoding.ts";
import { type SignedTransaction, SignedTransactionSchema } from "./gen/vivim/v1/transaction_pb.js";
import { type TransactionBody, TransactionBodySchema } from "./gen/vivim/v1/transaction_pb.js";

export type KeyPair = { secretKey: Uint8Array; publicKey: Uint8Array };
export type Signed = { id: string; transaction: SignedTransaction };

export const newKey = (): KeyPair => ed25519.keygen();

export const frame = (domain: string, chainId: string, body: Uint8Array): Buffer => concat(text(domain), text(chainId), body);

export function sign(key: KeyPair, message: TransactionBody): Signed {
  const body = toBinary(TransactionBodySchema, message);
  const framed = frame("vivim/transaction/v1", message.chainId, body);
  const signature = ed25519.sign(framed, key.secretKey);
  return { id: sha256(framed).toString("hex"), transaction: create(SignedTransactionSchema, { body, signer: key.publicKey, signature }) };
}

/**
 * Accepts the signatures that libsodium accepts. Neither library does that alone.
 * node:crypto accepts points of small order, and noble multiplies by the cofactor.
 */
export function isSignedBy(key: Buffer, message: Buffer, signature: Buffer): boolean {
  if (!isStrongPoint(key) || !isStrongPoint(signature.subarray(0, 32))) return false;
  const publicKey = createPublicKey({ format: "jwk", key: { kty: "OKP", crv: "Ed25519", x: key.toString("base64url") } });
  return verify(null, message, publicKey, signature);
}

const isStrongPoint = (bytes: Buffer): boolean =>
  ed25519.utils.isValidPublicKey(bytes, false) && !ed25519.Point.fromBytes(bytes).isSmallOrder();

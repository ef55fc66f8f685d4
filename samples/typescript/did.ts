// DIDs as text: docs/spec/encoding.md#dids.
import { toBinary } from "@bufbuild/protobuf";
import { base32nopad, base58 } from "@scure/base";
import { concat, ensure, sha256, text } from "./encoding.ts";
import { type RegisterIdentity, RegisterIdentitySchema } from "./gen/vivim/v1/transaction_pb.js";

const didVivim = (identifier: Uint8Array): string => `did:vivim:b${base32nopad.encode(identifier).toLowerCase()}`;

export const didKey = (key: Uint8Array): string => `did:key:z${base58.encode(concat(Buffer.of(0xed, 0x01), key))}`;

/** The did:vivim that a registration creates. */
export const didOf = (registration: RegisterIdentity): string =>
  didVivim(sha256(text("vivim/did/v1"), toBinary(RegisterIdentitySchema, registration)));

export function keyOf(did: string): Buffer {
  const key = Buffer.from(base58.decode(did.slice("did:key:z".length)).subarray(2));
  ensure(key.length === 32 && didKey(key) === did, `${did} is not a did:key`);
  return key;
}

export function identifierOf(did: string): Buffer {
  ensure(/^did:vivim:b[a-z2-7]{51}[aq]$/.test(did), `${did} is not a did:vivim`);
  return Buffer.from(base32nopad.decode(did.slice("did:vivim:b".length).toUpperCase()));
}

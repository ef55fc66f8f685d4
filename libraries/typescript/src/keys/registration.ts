// A new identity, and the recovery code that can take it back: docs/spec/recovery.md.
import { create, toBinary } from "@bufbuild/protobuf";
import { createClient } from "@connectrpc/connect";
import { Identity } from "../gen/vivim/v1/identity_pb.js";
import { type RegisterIdentity, RegisterIdentitySchema } from "../gen/vivim/v1/transaction_pb.js";
import { Refusal } from "../node/errors.ts";
import type { Prover } from "../node/prover.ts";
import { didKey, didOf, identifierOf } from "../protocol/did.ts";
import { ensure, equal, toHex } from "../protocol/encoding.ts";
import { formatCode, parseCode, PREFIX_BYTES, rotationKey, SECRET_BYTES } from "../protocol/recovery.ts";
import type { Key } from "../protocol/signing.ts";

/** An identity that is not registered yet. `recoveryKey` is the did:key of its code. */
export type NewIdentity = { did: string; recoveryKey: string; recoveryCode: string };

/** Makes a recovery code, and the DID that follows from it and the signing key. It calls no node. */
export async function generateIdentity(key: Key): Promise<NewIdentity> {
  const secret = crypto.getRandomValues(new Uint8Array(SECRET_BYTES));
  const recoveryKey = didKey((await rotationKey(secret)).publicKey);
  const did = didOf(toBinary(RegisterIdentitySchema, createRegistration(key, recoveryKey)));
  return { did, recoveryKey, recoveryCode: formatCode(secret, identifierOf(did)) };
}

/** The action that registers an identity. The recovery key outranks the signing key. */
export function createRegistration(key: Key, recoveryKey: string): RegisterIdentity {
  const signingKey = didKey(key.publicKey);
  return create(RegisterIdentitySchema, { signingKey, rotationKeys: [recoveryKey, signingKey] });
}

/** Parses a typed recovery code, or throws. */
export function requireCode(typedCode: string): { secret: Uint8Array; prefix: Uint8Array } {
  const code = parseCode(typedCode);
  if (code) return code;
  throw new Refusal(
    "RECOVERY_CODE_INVALID",
    "This code has a typing error. Check all 12 groups of 4 letters and digits.",
  );
}

/** Finds the DID that begins as a recovery code says. */
export async function completeDid({ endpoint, genesis }: Prover, prefix: Uint8Array): Promise<string> {
  const identities = createClient(Identity, endpoint.anonymous);
  const { did } = await identities.completeDid({ prefix: toHex(prefix) });
  if (!did) throw new Refusal("DID_UNKNOWN", `No account on the chain ${genesis.chainId} has this code.`);
  ensure(equal(identifierOf(did).subarray(0, PREFIX_BYTES), prefix), "the DID does not belong to the code");
  return did;
}

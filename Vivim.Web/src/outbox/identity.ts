// The three ways in which a browser gets an identity: docs/spec/keys.md.
import { create, toBinary } from "@bufbuild/protobuf";
import { createClient } from "@connectrpc/connect";
import { beginSession, device } from "../device/device.ts";
import { Identity } from "../gen/vivim/v1/identity_pb.js";
import { RegisterIdentitySchema } from "../gen/vivim/v1/transaction_pb.js";
import { transport } from "../node/clients.ts";
import { keysOf } from "../node/persons.ts";
import { didKey, didOf, identifierOf, isDid, keyOf } from "../protocol/did.ts";
import { ensure, equal, sha256, toHex, u8 } from "../protocol/encoding.ts";
import { formatCode, parseCode, PREFIX_BYTES, rotationKey, SECRET_BYTES } from "../protocol/recovery.ts";
import { newKey, signConsent } from "../protocol/signing.ts";
import { t } from "../strings.ts";
import { deliver } from "./delivery.ts";
import { entryOf } from "./outbox.ts";

const identities = createClient(Identity, transport);

/** Makes the keys of a new identity. Nothing is stored or sent before `register`, so the person can save the code first. */
export async function draftIdentity(): Promise<{ code: string; register: () => Promise<void> }> {
  const secret = crypto.getRandomValues(new Uint8Array(SECRET_BYTES));
  const [key, recoveryKey] = await Promise.all([newKey(), rotationKey(secret)]);
  const signingKey = didKey(key.publicKey);
  const value = create(RegisterIdentitySchema, { signingKey, rotationKeys: [didKey(recoveryKey.publicKey), signingKey] });
  const did = didOf(toBinary(RegisterIdentitySchema, value));
  const registration = entryOf(t.outbox.register, signingKey, { case: "registerIdentity", value });
  return { code: formatCode(secret, identifierOf(did)), register: () => beginSession({ did, key, isAdmitted: false }, registration) };
}

/** Makes a key that the identity's signing key has yet to approve. */
export async function joinAsDevice(did: string): Promise<void> {
  if (!isDid(did) || !(await keysOf(did)).signingKey) throw new Error(t.welcome.unknownDid);
  await beginSession({ did, key: await newKey(), isAdmitted: false });
}

/** Makes this browser's new key the signing key. The code's key signs once, and is not stored. */
export async function recover(text: string): Promise<void> {
  const code = parseCode(text);
  if (!code) throw new Error(t.welcome.mistypedCode);
  const { did } = await identities.completeDid({ prefix: toHex(code.prefix) });
  if (!did) throw new Error(t.welcome.unknownCode);
  ensure(equal(identifierOf(did).subarray(0, PREFIX_BYTES), code.prefix), "the DID does not belong to the code");

  const [key, recoveryKey, latest] = await Promise.all([newKey(), rotationKey(code.secret), latestOperation(did)]);
  const [signingKey, sender] = [didKey(key.publicKey), didKey(recoveryKey.publicKey)];
  // A thief who has displaced the code could overturn this operation.
  if (latest.rotationKeys[0] !== sender) throw new Error(t.welcome.undoNeeded);
  const value = {
    identity: did,
    previous: latest.number,
    previousKeys: sha256(keyOf(latest.signingKey), u8(latest.rotationKeys.length), ...latest.rotationKeys.map(keyOf)),
    signingKey,
    rotationKeys: [sender, signingKey],
    consent: await signConsent(key, device.genesis.chainId, did),
  };
  // If the tab closes meanwhile, the new key is lost, and the same code recovers the identity again.
  await deliver(entryOf("", sender, { case: "keyOperation", value }), { key: recoveryKey, save: async () => {} });
  await beginSession({ did, key, isAdmitted: false });
}

/** These are the node's claims. The chain refuses an operation that follows keys which were never in force. */
async function latestOperation(did: string) {
  for (let from = 0; ; ) {
    const { operations, hasMore } = await identities.listKeyOperations({ did, from });
    const last = operations.at(-1);
    ensure(last && last.number >= from, "the identity has no key operations");
    if (!hasMore) return last;
    from = last.number + 1;
  }
}

// The three ways in which a storage gets its account. A step that was interrupted goes on with the next call.
import { createClient } from "@connectrpc/connect";
import { Content } from "../gen/vivim/v1/content_pb.js";
import { Identity } from "../gen/vivim/v1/identity_pb.js";
import { proveKeyHistory, replaceKeys, requirePrevious } from "../keys/history.ts";
import { completeDid, generateIdentity, requireCode } from "../keys/registration.ts";
import type { Prover } from "../node/prover.ts";
import { backOff, retry } from "../node/retry.ts";
import { didKey } from "../protocol/did.ts";
import { rotationKey, rotationSeed } from "../protocol/recovery.ts";
import { deviceCheck, deviceRequest } from "../protocol/signing.ts";
import { type AccountRecord, type AccountStore, restoreKey } from "./account-store.ts";
import { requireDid } from "./arguments.ts";
import { requireArgument, VivimError } from "./errors.ts";
import { limitRetries } from "./sender.ts";

/** What the account's signing key needs in order to approve a device. Both sides must show the same `check`. */
export type DeviceRequest = { request: string; check: string };

/** A storage at its node. `record` is undefined while it has no account. */
export type Setup = { store: AccountStore; prover: Prover; genesis: string; record: AccountRecord | undefined };

/** Polls for an approval about once a second. */
const POLL_ATTEMPT = 1;

/** Returns the stored account, or stores the keys of a new one before any node hears of it. */
export async function openAccount(setup: Setup, onRecoveryCode?: (code: string) => unknown): Promise<AccountRecord> {
  requireArgument(
    onRecoveryCode === undefined || typeof onRecoveryCode === "function",
    "onRecoveryCode is a function.",
  );
  const record = setup.record ?? (await generateAccount(setup));
  if (!onRecoveryCode || !record.recoveryCode) return setup.record ?? setup.store.write(record);
  await onRecoveryCode(record.recoveryCode);
  return setup.store.write({ ...record, recoveryCode: undefined });
}

async function generateAccount({ store, genesis }: Setup): Promise<AccountRecord> {
  const key = await store.generateKey();
  const identity = await generateIdentity(await restoreKey(key));
  return { ...identity, genesis, key, inboxSinceMs: 0, isReady: false };
}

/** Makes a new key the signing key. If that is interrupted, the key is lost, and the same code recovers again. */
export async function recoverAccount({ store, prover, genesis, record }: Setup, code: string): Promise<AccountRecord> {
  if (record) throw alreadyHolds(record);
  requireArgument(typeof code === "string", "The recovery code is missing.");
  const { secret, prefix } = requireCode(code);
  const did = await completeDid(prover, prefix);
  await catchUp(prover, did);
  const signer = await rotationKey(secret);
  const previous = requirePrevious(await proveKeyHistory(prover, did), signer, false);
  const key = await store.generateKey(rotationSeed(secret));
  const inboxSinceMs = prover.endpoint.clock.now();
  const destination = { prover, content: createClient(Content, prover.endpoint.anonymous), storage: store.storage };
  const replacement = { did, previous, signer, key: await restoreKey(key), codeKey: didKey(signer.publicKey) };
  await replaceKeys(destination, replacement, { onRetry: limitRetries() });
  return store.write({ genesis, did, key, inboxSinceMs, isReady: false });
}

/** Stores a new key, and waits until a proof shows it as a device of the person. */
export async function linkAccount(
  { store, prover, genesis, record: stored }: Setup,
  person: string,
  onRequest: (request: DeviceRequest) => void,
  signal?: AbortSignal,
): Promise<AccountRecord> {
  const did = requireDid(person);
  if (stored && stored.did !== did) throw alreadyHolds(stored);
  if (stored?.isReady) return stored;
  await catchUp(prover, did);
  if (!(await prover.proveKeys(did)).signingKey)
    throw new VivimError("DID_UNKNOWN", "Nobody on this chain has that DID.");
  const inboxSinceMs = prover.endpoint.clock.now();
  const record =
    stored ?? (await store.write({ genesis, did, key: await store.generateKey(), inboxSinceMs, isReady: false }));
  const key = await restoreKey(record.key);
  const isApproved = async () => (await prover.proveKeys(did)).devices.some((one) => one.key === didKey(key.publicKey));
  if (await isApproved()) return record;
  onRequest({ request: await deviceRequest(key, prover.genesis.chainId, did), check: deviceCheck(did, key.publicKey) });
  while (!(await retry(isApproved, { signal }))) await backOff(POLL_ATTEMPT, signal);
  return record;
}

/** If the node's last block has registered the identity or changed its key, later proofs wait for that block's. */
async function catchUp(prover: Prover, did: string): Promise<void> {
  const { anonymous, heights } = prover.endpoint;
  const { identities, height } = await createClient(Identity, anonymous).batchGetIdentities({ dids: [did] });
  const claimed = identities[0]?.signingKey;
  if (claimed && claimed !== (await prover.proveKeys(did)).signingKey) heights.noteSent(height);
}

function alreadyHolds({ did }: AccountRecord): VivimError {
  return new VivimError("ACCOUNT_EXISTS", `The folder already holds ${did}. Open it, or choose another folder.`);
}

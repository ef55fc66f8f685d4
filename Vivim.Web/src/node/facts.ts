// Reads the state with proofs. No value leaves this file unless it leads back to the pinned genesis.
import { createClient } from "@connectrpc/connect";
import { device } from "../device/device.ts";
import { Social } from "../gen/vivim/v1/social_pb.js";
import { ensure, equal, toHex } from "../protocol/encoding.ts";
import type { Basis, Facts } from "../protocol/proof.ts";
import { parseDevices, parseSigningKey, stateKey } from "../protocol/records.ts";
import { batchCalls } from "./batch.ts";
import { anonymousTransport } from "./clients.ts";
import { throwLoadError } from "./errors.ts";
import { getMinProofHeight } from "./height.ts";

/** A proven value after `height`, which is null if its key is absent. */
export type Fact = { value: Uint8Array | null; height: bigint; rulesVersion: number; basis: Basis };

/** The keys that sign for a DID. The signing key is undefined if the DID is not registered. */
export type IdentityKeys = { signingKey: string | undefined; devices: ReturnType<typeof parseDevices> };

const MAX_KEYS = 100;

const social = createClient(Social, anonymousTransport);

const readFacts = batchReads(getMinProofHeight);
const readCertifiedFacts = batchReads(() => 0n);

function batchReads(getLeastHeight: () => bigint) {
  return batchCalls(MAX_KEYS, async (requests: { key: Uint8Array; minHeight: bigint }[]) => {
    const keys = new Map(requests.map(({ key }) => [toHex(key), key]));
    const minHeight = requests.reduce((max, one) => (one.minHeight > max ? one.minHeight : max), getLeastHeight());
    const { proof } = await social.readFacts({ keys: [...keys.values()], minHeight });
    return verify(proof);
  });
}

/** Loads what only a mined chain needs. */
export const loadMining = () => import("./mining.ts").catch(throwLoadError);

/** On a mined chain, waits until a height can be proven. On any other, the node waits for the next block itself. */
export async function awaitProvable(height: bigint): Promise<void> {
  if (device.genesis.work) await (await loadMining()).awaitProvable(height);
}

/** Verifies a proof file. The curve arithmetic loads on first use, so it does not delay the first feed. */
export async function verify(proof: Uint8Array): Promise<Facts> {
  if (device.genesis.work) return (await loadMining()).verifyMined(proof);
  const { verifyProof } = await import("../protocol/proof.ts").catch(throwLoadError);
  return verifyProof(device.genesis, proof);
}

/** Proves one key. Keys that are asked for together share a proof. Throws Invalid if the node's answer is wrong. */
export async function prove(key: Uint8Array, minHeight = 0n): Promise<Fact> {
  // It waits before it joins a batch, so that a new post holds up no other proof.
  await awaitProvable(minHeight);
  const fact = findFact(await readFacts({ key, minHeight }), key);
  ensure(fact.height >= minHeight, "the proof is older than requested");
  return fact;
}

/** As `prove`, in the last certified state. It waits for no block, and so may lack the user's latest action. */
export async function proveCertified(key: Uint8Array): Promise<Fact> {
  return findFact(await readCertifiedFacts({ key, minHeight: 0n }), key);
}

function findFact({ state, basis, height, rulesVersion }: Facts, key: Uint8Array): Fact {
  const fact = state.find((one) => equal(one.key, key));
  ensure(fact, "the proof lacks a requested key");
  return { value: fact.value?.slice() ?? null, height, rulesVersion, basis };
}

/** Proves which keys sign for a DID. */
export async function proveKeys(did: string): Promise<IdentityKeys> {
  const [identity, devices] = await Promise.all([prove(stateKey.identity(did)), prove(stateKey.devices(did))]);
  return {
    signingKey: identity.value ? parseSigningKey(identity.value) : undefined,
    devices: parseDevices(devices.value),
  };
}

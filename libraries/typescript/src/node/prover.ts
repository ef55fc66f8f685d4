// Reads the state with proofs. No value leaves this file unless it leads back to the pinned genesis.
import { type Client, createClient } from "@connectrpc/connect";
import { Social } from "../gen/vivim/v1/social_pb.js";
import { ensure, equal, toHex } from "../protocol/encoding.ts";
import type { Genesis } from "../protocol/genesis.ts";
import type { Basis, Facts } from "../protocol/proof.ts";
import { type DeviceRecord, parseDevices, parseSigningKey, stateKey } from "../protocol/records.ts";
import { batchCalls } from "./batch.ts";
import type { Endpoint } from "./endpoint.ts";
import { throwLoadError } from "./errors.ts";
import type { MinedChain, MiningOptions } from "./mining.ts";

/** A proven value after `height`, which is null if its key is absent. */
export type Fact = { value: Uint8Array | null; height: bigint; rulesVersion: number; basis: Basis };

/** The keys that sign for a DID. The signing key is undefined if the DID is not registered. */
export type IdentityKeys = { signingKey: string | undefined; devices: DeviceRecord[] };

type Read = (request: { key: Uint8Array; minHeight: bigint }) => Promise<Facts>;

const MAX_KEYS = 100;

/** A node's state, as far as it can prove it from a genesis. */
export class Prover {
  readonly endpoint: Endpoint;
  readonly genesis: Genesis;
  readonly #social: Client<typeof Social>;
  readonly #miningOptions: MiningOptions;
  readonly #read = this.#batchReads(() => this.#getMinHeight());
  readonly #readCertified = this.#batchReads(() => 0n);
  #minedChain: MinedChain | undefined;

  constructor(endpoint: Endpoint, genesis: Genesis, miningOptions: MiningOptions = {}) {
    this.endpoint = endpoint;
    this.genesis = genesis;
    this.#social = createClient(Social, endpoint.anonymous);
    this.#miningOptions = miningOptions;
  }

  /** Loads what only a mined chain needs. */
  async loadMining(): Promise<MinedChain> {
    const { MinedChain } = await import("./mining.ts").catch(throwLoadError);
    this.#minedChain ??= new MinedChain(this.endpoint, this.genesis, this.#miningOptions);
    return this.#minedChain;
  }

  /** On a mined chain, waits until a height can be proven. On any other, the node waits for the next block itself. */
  async awaitProvable(height: bigint): Promise<void> {
    if (this.genesis.work) await (await this.loadMining()).awaitProvable(height);
  }

  /** Verifies a proof file. The curve arithmetic loads on first use, so it does not delay the first feed. */
  async verify(proof: Uint8Array): Promise<Facts> {
    if (this.genesis.work) return (await this.loadMining()).verify(proof);
    const { verifyProof } = await import("../protocol/proof.ts").catch(throwLoadError);
    return verifyProof(this.genesis, proof);
  }

  /** Proves one key. Keys that are asked for together share a proof. Throws Invalid if the node's answer is wrong. */
  async prove(key: Uint8Array, minHeight = 0n): Promise<Fact> {
    // It waits before it joins a batch, so that a new post holds up no other proof.
    await this.awaitProvable(minHeight);
    const fact = findFact(await this.#read({ key, minHeight }), key);
    ensure(fact.height >= minHeight, "the proof is older than requested");
    return fact;
  }

  /** As `prove`, in the last certified state. It waits for no block, and so may lack the user's latest action. */
  async proveCertified(key: Uint8Array): Promise<Fact> {
    return findFact(await this.#readCertified({ key, minHeight: 0n }), key);
  }

  /** Proves which keys sign for a DID. */
  async proveKeys(did: string): Promise<IdentityKeys> {
    const [identity, devices] = await Promise.all([
      this.prove(stateKey.identity(did)),
      this.prove(stateKey.devices(did)),
    ]);
    return {
      signingKey: identity.value ? parseSigningKey(identity.value) : undefined,
      devices: parseDevices(devices.value),
    };
  }

  /** What every proof must include. A mined chain proves a notification many blocks late, so it holds up no proof. */
  #getMinHeight(): bigint {
    const { heights } = this.endpoint;
    return this.genesis.work ? heights.sent : heights.latest;
  }

  #batchReads(getLeastHeight: () => bigint): Read {
    return batchCalls(MAX_KEYS, async (requests: Parameters<Read>[0][]) => {
      const keys = new Map(requests.map(({ key }) => [toHex(key), key]));
      const minHeight = requests.reduce((max, one) => (one.minHeight > max ? one.minHeight : max), getLeastHeight());
      const { proof } = await this.#social.readFacts({ keys: [...keys.values()], minHeight });
      return this.verify(proof);
    });
  }
}

function findFact({ state, basis, height, rulesVersion }: Facts, key: Uint8Array): Fact {
  const fact = state.find((one) => equal(one.key, key));
  ensure(fact, "the proof lacks a requested key");
  return { value: fact.value?.slice() ?? null, height, rulesVersion, basis };
}

// Proofs and waits on a mined chain: docs/spec/work.md. No other chain loads this file.
// It polls instead of letting the node wait, since each wait would hold one of a browser's six connections for many blocks.
import { type Client, createClient } from "@connectrpc/connect";
import { type Chain, type GetStatusResponse, TransactionState } from "../gen/vivim/v1/chain_pb.js";
import { Mining } from "../gen/vivim/v1/mining_pb.js";
import type { Genesis, WorkParameters } from "../protocol/genesis.ts";
import { Diverged, HeaderChain, type ListHeaders } from "../protocol/header-chain.ts";
import { type Checkpoint, requireWork } from "../protocol/mining.ts";
import type { Facts } from "../protocol/proof.ts";
import type { DeviceStorage } from "../storage/storage.ts";
import { Checkpoints } from "./checkpoints.ts";
import type { Endpoint } from "./endpoint.ts";

/** `storage` keeps the verified checkpoints. `onDiverged` learns of a final block that the node's branch lacks. */
export type MiningOptions = { storage?: DeviceStorage; onDiverged?: (checkpoint: Checkpoint) => void };

const MAX_POLL_MS = 5_000;

/** A transaction that no block has taken for this long is offered again, as the next call may reach another node. */
const RESEND_MS = 15_000;

/** A node's mined chain, whose headers it verifies from the genesis on. */
export class MinedChain {
  readonly #genesis: Genesis;
  readonly #work: WorkParameters;
  readonly #options: MiningOptions;
  readonly #chain: Client<typeof Chain>;
  readonly #mining: Client<typeof Mining>;
  #headerChain: Promise<HeaderChain> | undefined;
  #statusCall: Promise<GetStatusResponse> | undefined;
  #nextPoll: Promise<unknown> | undefined;
  /** The node's word. It has no proof at all before its first final block. */
  #provableHeight = -1n;

  constructor(endpoint: Endpoint, genesis: Genesis, options: MiningOptions) {
    this.#genesis = genesis;
    this.#work = requireWork(genesis);
    this.#options = options;
    this.#chain = endpoint.chain;
    this.#mining = createClient(Mining, endpoint.anonymous);
  }

  /** Verifies a proof, and the headers from the last checkpoint up to it. */
  async verify(proof: Uint8Array): Promise<Facts> {
    this.#headerChain ??= this.#openHeaderChain();
    try {
      return await (await this.#headerChain).verify(proof);
    } catch (error) {
      if (error instanceof Diverged) this.#options.onDiverged?.(error.checkpoint);
      throw error;
    }
  }

  /** Waits until the node can prove a height. It gives up on a stalled chain, so that the node's refusal says why. */
  async awaitProvable(height: bigint, onWait?: (blocksLeft: number) => void): Promise<void> {
    const { finalityDepth, intervalMs } = this.#work;
    // Gaps between blocks are random, so this is far beyond the mean time from a final block to its proof.
    const deadline = performance.now() + 30_000 + 4 * (finalityDepth + 1) * intervalMs;
    while (this.#provableHeight < height && performance.now() < deadline) {
      this.#statusCall ??= this.#chain.getStatus({}).finally(() => (this.#statusCall = undefined));
      const status = await this.#statusCall;
      if (status.height > 0n) this.#provableHeight = status.certifiedHeight;
      if (this.#provableHeight >= height) return;
      onWait?.(Number(height - status.height) + finalityDepth + 1);
      // All waiters wake together, and so share the next call.
      this.#nextPoll ??= this.#pause().finally(() => (this.#nextPoll = undefined));
      await this.#nextPoll;
    }
  }

  /**
   * Follows a submitted transaction until its receipt can be proven. Returns false if it is time to submit it again.
   * `onProgress` gets the node's word as a phrase, which is empty while no block has the transaction.
   */
  async followTransaction(id: string, onProgress?: (progress: string) => void): Promise<boolean> {
    let lastSeen = performance.now();
    for (;;) {
      const { state, receipt, inclusion } = await this.#chain.getTransaction({ id });
      if (receipt) {
        const { height } = receipt;
        await this.awaitProvable(height, (left) =>
          onProgress?.(`final in block ${height}, proven in ${left} more ${left === 1 ? "block" : "blocks"}`),
        );
        return true;
      }
      // A reorganisation can take the transaction out of its block again.
      const { block, depth } = inclusion ?? {};
      onProgress?.(block ? `in block ${block.height}, ${depth} of ${this.#work.finalityDepth} deep` : "");
      if (block) lastSeen = performance.now();
      if (state !== TransactionState.PENDING || performance.now() - lastSeen > RESEND_MS) return false;
      await this.#pause();
    }
  }

  /** Without storage, the headers are only downloaded again. */
  async #openHeaderChain(): Promise<HeaderChain> {
    const { storage } = this.#options;
    const checkpoints = storage && new Checkpoints(storage, this.#genesis.hash);
    const listHeaders: ListHeaders = async (request) => (await this.#mining.listHeaders(request)).headers;
    return new HeaderChain(this.#genesis, listHeaders, {
      saved: (await checkpoints?.read().catch(console.warn)) ?? [],
      save: async (verified) => checkpoints?.save(verified).catch(console.warn),
    });
  }

  #pause(): Promise<unknown> {
    return new Promise((resolve) => setTimeout(resolve, Math.min(this.#work.intervalMs, MAX_POLL_MS)));
  }
}

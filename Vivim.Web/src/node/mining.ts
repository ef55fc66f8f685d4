// Proofs and waits on a mined chain: docs/spec/work.md. No other chain loads this file.
// It polls instead of letting the node wait, since each wait would hold one of the six connections for many blocks.
import { createClient } from "@connectrpc/connect";
import { readCheckpoints, saveCheckpoints } from "../device/checkpoints.ts";
import { device } from "../device/device.ts";
import { type GetStatusResponse, TransactionState } from "../gen/vivim/v1/chain_pb.js";
import { Mining } from "../gen/vivim/v1/mining_pb.js";
import { Diverged, HeaderChain, type ListHeaders } from "../protocol/header-chain.ts";
import { requireWork } from "../protocol/mining.ts";
import type { Facts } from "../protocol/proof.ts";
import { pluralize } from "../text/format.ts";
import { lostCheckpoint } from "./chain.ts";
import { anonymousTransport, chain } from "./clients.ts";

const { finalityDepth, intervalMs } = requireWork(device.genesis);

const POLL_MS = Math.min(intervalMs, 5_000);

/** Gaps between blocks are random, so this is far beyond the mean time from a final block to its proof. */
const MAX_WAIT_MS = 30_000 + 4 * (finalityDepth + 1) * intervalMs;

/** A transaction that no block has taken for this long is offered again, as the next call may reach another node. */
const RESEND_MS = 15_000;

const mining = createClient(Mining, anonymousTransport);
const listHeaders: ListHeaders = async (request) => (await mining.listHeaders(request)).headers;
const pause = () => new Promise((resolve) => setTimeout(resolve, POLL_MS));

let headerChain: Promise<HeaderChain> | undefined;
let statusCall: Promise<GetStatusResponse> | undefined;
let nextPoll: Promise<unknown> | undefined;

/** The node's word. It has no proof at all before its first final block. */
let provableHeight = -1n;

/** Verifies a proof, and the headers from the last checkpoint up to it. */
export async function verifyMined(proof: Uint8Array): Promise<Facts> {
  headerChain ??= openHeaderChain();
  try {
    return await (await headerChain).verify(proof);
  } catch (error) {
    if (error instanceof Diverged) lostCheckpoint.set(error.checkpoint);
    throw error;
  }
}

/** Without storage, the headers are only downloaded again. */
async function openHeaderChain(): Promise<HeaderChain> {
  const saved = (await readCheckpoints().catch(console.warn)) ?? [];
  return new HeaderChain(device.genesis, listHeaders, {
    saved,
    save: (checkpoints) => saveCheckpoints(checkpoints).catch(console.warn),
  });
}

/** Waits until the node can prove a height. It gives up on a stalled chain, so that the node's refusal says why. */
export async function awaitProvable(height: bigint, onWait?: (blocksLeft: number) => void): Promise<void> {
  const deadline = performance.now() + MAX_WAIT_MS;
  while (provableHeight < height && performance.now() < deadline) {
    const status = await (statusCall ??= chain.getStatus({}).finally(() => (statusCall = undefined)));
    if (status.height > 0n) provableHeight = status.certifiedHeight;
    if (provableHeight >= height) return;
    onWait?.(Number(height - status.height) + finalityDepth + 1);
    // All waiters wake together, and so share the next call.
    await (nextPoll ??= pause().finally(() => (nextPoll = undefined)));
  }
}

/**
 * Follows a submitted transaction until its receipt can be proven. Returns false if it is time to submit it again.
 * `onProgress` gets the node's word as a phrase, which is empty while no block has the transaction.
 */
export async function followTransaction(id: string, onProgress?: (progress: string) => void): Promise<boolean> {
  let lastSeen = performance.now();
  for (;;) {
    const { state, receipt, inclusion } = await chain.getTransaction({ id });
    if (receipt) {
      const { height } = receipt;
      await awaitProvable(height, (left) =>
        onProgress?.(`final in block ${height}, proven in ${pluralize(left, "more block")}`),
      );
      return true;
    }
    // A reorganisation can take the transaction out of its block again.
    const { block, depth } = inclusion ?? {};
    onProgress?.(block ? `in block ${block.height}, ${depth} of ${finalityDepth} deep` : "");
    if (block) lastSeen = performance.now();
    if (state !== TransactionState.PENDING || performance.now() - lastSeen > RESEND_MS) return false;
    await pause();
  }
}

// Sends again what a node has lost of a device's journal: docs/spec/healing.md#the-chain.
import type { GetStatusResponse } from "../gen/vivim/v1/chain_pb.js";
import type { Endpoint } from "../node/endpoint.ts";
import { isRetryable } from "../node/errors.ts";
import { listJournal } from "./journal.ts";
import { resendActions, type Resender } from "./lost-actions.ts";
import { resendTexts } from "./lost-texts.ts";

/** How long a node of a cluster may lag behind another that has given a receipt. */
const MAX_LAG_MS = 3_000;

/** Looks once. Returns false if the node could not answer all, so that the next look should come soon. */
export async function resendLost(resender: Resender): Promise<boolean> {
  const { prover, storage, did } = resender;
  try {
    const status = await followRewind(prover.endpoint, resender.onRewind);
    // A node that catches up shows an old state, and has lost nothing.
    const isCatchingUp = status.catchUpMs !== 0n && status.networkHeight > status.height;
    if (isCatchingUp || status.genesisHash !== prover.genesis.hash) return false;

    const entries = await listJournal(storage, did);
    const actions = entries.filter(({ document }) => !document);
    if (actions.length > 0) await resendActions(resender, actions, status);
    if (status.problems.length > 0) return false;
    await resendTexts(
      resender,
      entries.filter(({ document }) => document),
    );
    return true;
  } catch (error) {
    if (isRetryable(error)) return false;
    throw error;
  }
}

/** Gets the status. If a ready node stays below the heights that reads require, its chain has gone back. */
async function followRewind({ chain, heights }: Endpoint, onRewind?: () => void): Promise<GetStatusResponse> {
  const required = heights.latest;
  const hasGoneBack = ({ problems, height, networkHeight }: GetStatusResponse) =>
    problems.length === 0 && height < required && networkHeight < required;
  const first = await chain.getStatus({});
  if (!hasGoneBack(first)) return first;

  await new Promise((resolve) => setTimeout(resolve, MAX_LAG_MS));
  const status = await chain.getStatus({});
  if (hasGoneBack(status)) {
    heights.reset();
    onRewind?.();
  }
  return status;
}

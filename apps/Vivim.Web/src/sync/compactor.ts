// Signs a checkpoint, or says why not. It mirrors libraries/Vivim.Devices/Replicas/Compactor.cs.
import { chunk } from "@vivim/client/internal/messages/bytes.ts";
import type { CompactionTerms } from "@vivim/client/protos/sync_pb.js";
import { requireSession } from "../device/device.ts";
import { type Carried, CheckpointSet } from "./checkpoint.ts";
import { type CompactionMode, fits, isWanted, type Obstacle } from "./compaction.ts";
import { continueLog, getNowMs, listWaiting, readApplied, reopen, signCheckpoint } from "./logs.ts";
import { MAX_BATCH, nameLog, sizeOf } from "./operation.ts";
import { type Held, hidesReplacements, planCheckpoint } from "./plan.ts";
import { inTurn, openReplica, type StoredHead } from "./replica.ts";

/** What this browser has just learnt. `terms` are missing if the node runs 0.1. */
export type Standing = {
  terms: CompactionTerms | undefined;
  isEqual: boolean;
  hasWithheld: boolean;
};

/** What came of a compaction. */
export type Outcome = "needless" | "signed" | Obstacle;

/** `getArchiveKey` may call the node, and so is asked only if nothing obvious is in the way. */
export async function compact(
  mode: CompactionMode,
  standing: Standing,
  getArchiveKey: () => Promise<Uint8Array>,
): Promise<Outcome> {
  const heads = await (await openReplica()).getAll("heads");
  const [applied, waiting] = await Promise.all([readApplied(), listWaiting()]);
  if (waiting.length === 0 && !isWanted(mode, applied, heads, getNowMs())) return "needless";
  const { terms } = standing;
  if (!terms && mode === "when-due") return "needless";
  if (!terms) throw new Error("This node runs VIVIM 0.1. Its operator must upgrade it to 0.2.0 or later.");
  const obstacle = mode === "forced" ? undefined : findObstacle(standing, applied, waiting, heads);
  if (obstacle) return obstacle;

  const archiveKey = await getArchiveKey();
  return inTurn(async () => {
    const held = await describeAll();
    if (mode !== "forced" && hidesReplacements(held)) return { cause: "missing-key" };
    // A key may have arrived meanwhile, and opened a checkpoint.
    const unapplied = await listWaiting();
    if (mode !== "forced" && unapplied.length > 0) return { cause: "missing-operations" };
    const own = await continueLog();
    const previous = new CheckpointSet([...(await readApplied()).carried, ...unapplied]);
    const { message, kept } = planCheckpoint(previous, held, nameLog(requireSession().key.publicKey, own.salt));
    // Above a lowered quota, the operator still takes what shrinks the logs.
    const maxBytes = Math.max(Number(terms.maxBytes), standing.isEqual ? sumBytes(held) : 0);
    if (!fits(message, sumBytes(kept), maxBytes)) return { cause: "too-much-live" };
    await signCheckpoint(message, own, archiveKey);
    return "signed";
  });
}

function findObstacle(
  { isEqual, hasWithheld }: Standing,
  applied: CheckpointSet,
  waiting: Carried[],
  heads: StoredHead[],
): Obstacle | undefined {
  if (waiting.length > 0) return { cause: "missing-operations" };
  if (heads.some((head) => head.isCheckpoint && !head.isOpened && !applied.covers(head))) {
    return { cause: "missing-key" };
  }
  return hasWithheld && !isEqual ? { cause: "withheld-operations" } : undefined;
}

function sumBytes(held: { bytes: number }[]): number {
  return held.reduce((sum, { bytes }) => sum + bytes, 0);
}

/** Keeps no texts, so that a full quota fits in memory. */
async function describeAll(): Promise<(Held & { bytes: number })[]> {
  const held: (Held & { bytes: number })[] = [];
  for (const ids of chunk(await (await openReplica()).getAllKeys("heads"), MAX_BATCH)) {
    for (const { operation, change } of await reopen(ids)) {
      const effect = change && {
        entry: JSON.stringify([operation.body.document, change.name, change.item]),
        isRemoval: change.value === undefined,
        replaces: change.replaces,
      };
      held.push({ ...operation.head, effect, bytes: sizeOf(operation.signed) });
    }
  }
  return held;
}

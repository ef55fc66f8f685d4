// One synchronisation of the replica: docs/spec/sync.md#a-device. It mirrors libraries/Vivim.Devices/Replicas, so
// change both.
import { createClient } from "@connectrpc/connect";
import { accessArchive } from "@vivim/client/internal/messages/operations.ts";
import { getReason } from "@vivim/client/internal/node/errors.ts";
import { Sync } from "@vivim/client/protos/sync_pb.js";
import { getMessageDevice } from "../messages/device.ts";
import { viewerTransport } from "../node/clients.ts";
import type { CompactionMode } from "./compaction.ts";
import { compact } from "./compactor.ts";
import { toDigest } from "./digest.ts";
import {
  applyCheckpoints,
  listWaiting,
  readApplied,
  readSigned,
  signPending,
  storeOperations,
  unlockOperations,
} from "./logs.ts";
import { Reconciler } from "./reconciler.ts";
import { inTurn, noteOutcome, openReplica, readState, type StoredHead } from "./replica.ts";

export { unlockOperations };

const service = createClient(Sync, viewerTransport);

/**
 * Exchanges all changes, and compacts the logs if the mode or a full quota asks for it.
 * Returns whether the digests are equal.
 */
export async function synchronizeReplica(mode: CompactionMode): Promise<boolean> {
  const database = await openReplica();
  const access = await accessArchive(getMessageDevice(), (await database.count("pending")) > 0);
  const { keys, writers, hasSigningKey } = access;
  let { ownKey } = access;
  const getOwnKey = async () => (ownKey ??= (await accessArchive(getMessageDevice(), true)).ownKey!);
  const reconciler = new Reconciler<StoredHead>(
    {
      readDigest: async () => toDigest(await readState()),
      listHeads: () => database.getAll("heads"),
      readCheckpoints: readApplied,
      read: readSigned,
      store: (batch) => storeOperations(batch, keys),
      // Only the signing key vouches for a former key's operations, and only for those that it could open.
      maySend: ({ key, isOpened }) => writers.includes(key) || (hasSigningKey && isOpened),
    },
    service,
  );

  async function sign(): Promise<boolean> {
    if ((await database.count("pending")) === 0) return false;
    const archiveKey = await getOwnKey();
    return inTurn(() => signPending(archiveKey));
  }

  /** Receiving comes first, so that an old copy of the store notices it before it signs anything. */
  async function exchange(): Promise<boolean> {
    const isEqual = await reconcile(reconciler);
    // The mailbox's stream may have brought a key meanwhile.
    await unlockOperations();
    return (await sign()) ? reconcile(reconciler) : isEqual;
  }

  async function tryCompact(wanted: CompactionMode, isEqual: boolean): Promise<boolean> {
    const { terms, hasWithheld } = reconciler;
    const outcome = await compact(wanted, { terms, hasWithheld, isEqual }, getOwnKey);
    const obstacle = typeof outcome === "string" ? undefined : outcome;
    if (obstacle || (await readState()).obstacle) await noteOutcome({ obstacle });
    return outcome === "signed";
  }

  await unlockOperations();
  // A tab may have closed between storing a checkpoint and applying it.
  await inTurn(applyCheckpoints);
  try {
    const isEqual = await exchange();
    if (!(await tryCompact(mode, isEqual))) return isEqual;
  } catch (error) {
    const reason = getReason(error);
    if (reason !== "SYNC_QUOTA_EXCEEDED" && reason !== "DISK_FULL") throw error;
    // All has been received by now, and only signed edits can free room.
    await sign();
    // The operator's total is everybody's, so it makes no compaction due.
    const isUrgent = mode === "when-due" && reason === "SYNC_QUOTA_EXCEEDED";
    if (!(await tryCompact(isUrgent ? "now" : mode, false))) throw error;
  }
  return exchange();
}

/** Asks for the operator's digest. Naming the own one spares it the vector clock. */
export async function fetchDigest(own: Uint8Array): Promise<Uint8Array> {
  return (await service.exchangeState({ digest: own, supportsCheckpoints: true })).digest;
}

/** Also notes that the operator has all that this store has signed. No other tab signs meanwhile. */
async function reconcile(reconciler: Reconciler<StoredHead>): Promise<boolean> {
  const isEqual = await reconciler.run();
  // The operator may have dropped them by a checkpoint that this browser has yet to apply.
  if ((await readState()).unsent && (isEqual || (await listWaiting()).length === 0)) {
    await noteOutcome({ unsent: undefined });
  }
  return isEqual;
}

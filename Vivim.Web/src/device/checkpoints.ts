// The checkpoints of a mined chain that this browser has verified, by height.
import { type DBSchema, deleteDB, type IDBPDatabase, openDB } from "idb";
import { CHECKPOINT_SPACING } from "../protocol/header-chain.ts";
import type { Checkpoint } from "../protocol/mining.ts";
import { getCheckpointsName } from "./database.ts";
import { device } from "./device.ts";
import { publish } from "./tabs.ts";

interface Schema extends DBSchema {
  checkpoints: { key: number; value: Checkpoint };
}

let connection: Promise<IDBPDatabase<Schema>> | undefined;

function open(): Promise<IDBPDatabase<Schema>> {
  connection ??= openDB<Schema>(getCheckpointsName(device.genesis.hash), 1, {
    upgrade: (database) => void database.createObjectStore("checkpoints"),
    // A tab is deleting them. The connection stays closed, so that this tab saves nothing before its reload.
    blocking: () => void connection?.then((database) => database.close()),
  });
  return connection;
}

/** Returns them in ascending order. */
export async function readCheckpoints(): Promise<Checkpoint[]> {
  return (await open()).getAll("checkpoints");
}

/** Each checkpoint replaces those since the last full thousand. */
export async function saveCheckpoints(checkpoints: Checkpoint[]): Promise<void> {
  const { store, done } = (await open()).transaction("checkpoints", "readwrite");
  const writes = checkpoints.flatMap((checkpoint) => {
    const height = Number(checkpoint.height);
    const thousand = Number(((checkpoint.height - 1n) / CHECKPOINT_SPACING) * CHECKPOINT_SPACING);
    return [store.delete(IDBKeyRange.bound(thousand, height, true, true)), store.put(checkpoint, height)];
  });
  await Promise.all([...writes, done]);
}

/** Makes every tab reload, and verify the node's headers from the pinned genesis again. */
export async function forgetCheckpoints(): Promise<void> {
  await deleteDB(getCheckpointsName(device.genesis.hash));
  publish("deviceChanged", null);
}

// The checkpoints of a mined chain that this device has verified, by height.
import type { DBSchema, IDBPDatabase } from "idb";
import { CHECKPOINT_SPACING } from "../protocol/header-chain.ts";
import type { Checkpoint } from "../protocol/mining.ts";
import { getCheckpointsName } from "../storage/names.ts";
import { KeyRange } from "../storage/ranges.ts";
import type { DeviceStorage } from "../storage/storage.ts";

interface Schema extends DBSchema {
  checkpoints: { key: number; value: Checkpoint };
}

/** The stored checkpoints of one genesis. */
export class Checkpoints {
  readonly #database: Promise<IDBPDatabase<Schema>>;

  constructor(storage: DeviceStorage, genesisHash: string) {
    this.#database = storage.open<Schema>(getCheckpointsName(genesisHash), 1, (database) => {
      database.createObjectStore("checkpoints");
    });
  }

  /** Returns them in ascending order. */
  async read(): Promise<Checkpoint[]> {
    return (await this.#database).getAll("checkpoints");
  }

  /** Each checkpoint replaces those since the last full thousand. */
  async save(checkpoints: Checkpoint[]): Promise<void> {
    const { store, done } = (await this.#database).transaction("checkpoints", "readwrite");
    const writes = checkpoints.flatMap((checkpoint) => {
      const height = Number(checkpoint.height);
      const thousand = Number(((checkpoint.height - 1n) / CHECKPOINT_SPACING) * CHECKPOINT_SPACING);
      return [store.delete(KeyRange.bound(thousand, height, true, true)), store.put(checkpoint, height)];
    });
    await Promise.all([...writes, done]);
  }
}

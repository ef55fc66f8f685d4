// What an account's storage says about who it is, and on which chain.
import type { DBSchema, IDBPDatabase } from "idb";
import { keepOpeners } from "../messages/openers.ts";
import { type Key, keyFromSeed } from "../protocol/signing.ts";
import { MESSAGES_PREFIX } from "../storage/names.ts";
import { type DeviceStorage, DURABLE } from "../storage/storage.ts";
import { VivimError } from "./errors.ts";

/** A key that no script can export, or its seed where the storage cannot keep such a key. */
export type StoredKey = Key | { seed: Uint8Array };

/** The one record of an account. */
export type AccountRecord = {
  /** The pinned genesis file. */
  genesis: string;
  did: string;
  key: StoredKey;
  /** The inbox leaves out earlier messages, which another store may have handled. By the node's clock. */
  inboxSinceMs: number;
  /** Set until the identity is registered. */
  recoveryKey?: string;
  /** Set only if no callback has taken it, until the user has said that they have a copy. */
  recoveryCode?: string;
  /** Whether the key is known to the chain, and can receive messages. */
  isReady: boolean;
};

interface Schema extends DBSchema {
  records: { key: "account"; value: AccountRecord };
}

const NAME = "vivim-account";

/** Reads and writes the record. */
export class AccountStore {
  readonly storage: DeviceStorage;
  readonly #database: IDBPDatabase<Schema>;

  private constructor(storage: DeviceStorage, database: IDBPDatabase<Schema>) {
    this.storage = storage;
    this.#database = database;
  }

  static async open(storage: DeviceStorage): Promise<AccountStore> {
    if (!(await storage.has(NAME)) && (await storage.has(MESSAGES_PREFIX))) throw reportLoss(NAME);
    const database = await storage.open<Schema>(NAME, 1, (opened) => opened.createObjectStore("records"));
    return new AccountStore(storage, database);
  }

  /** Returns undefined while the storage has no account. */
  async read(): Promise<AccountRecord | undefined> {
    const record = await this.#database.get("records", "account");
    if (record?.isReady && !(await this.storage.has(MESSAGES_PREFIX))) throw reportLoss(MESSAGES_PREFIX);
    return record;
  }

  /** Returns the record once it is on the disk. */
  async write(record: AccountRecord): Promise<AccountRecord> {
    const { store, done } = this.#database.transaction("records", "readwrite", DURABLE);
    await Promise.all([store.put(record, "account"), done]);
    return record;
  }

  /** Generates a key, and keeps its form that opens sealed boxes. A recovery key's opens the archive. */
  async generateKey(recoverySeed?: Uint8Array): Promise<StoredKey> {
    const seed = crypto.getRandomValues(new Uint8Array(32));
    await keepOpeners(this.storage, seed, recoverySeed);
    return this.storage.keepsCryptoKeys ? keyFromSeed(seed) : { seed };
  }
}

/** Going on would silently register another person, or answer handled messages again. */
function reportLoss(name: string): VivimError {
  const advice = "Put it back, or recover the account into an empty folder.";
  return new VivimError("STORE_FAILED", `The folder has lost its database ${name}. ${advice}`);
}

/** Makes a stored key usable. */
export async function restoreKey(stored: StoredKey): Promise<Key> {
  return "seed" in stored ? keyFromSeed(stored.seed) : stored;
}

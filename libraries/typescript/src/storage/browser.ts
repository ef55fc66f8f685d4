// A device's storage in a browser.
import { type IDBPDatabase, openDB } from "idb";
import { Refusal } from "../node/errors.ts";
import type { DeviceStorage, Locks, Upgrade } from "./storage.ts";
import { repairWebCrypto } from "./webcrypto.ts";

/** `prefix` keeps the devices of one origin apart. `onOutdated` learns that a newer program has taken a database over. */
export type BrowserStorageOptions = { prefix?: string; onOutdated?: () => void };

/** Opens the storage of a browser. `folder` begins the names of its databases and locks. */
export async function openStorage(folder: string): Promise<DeviceStorage> {
  if (!globalThis.isSecureContext)
    throw new Refusal("STORE_FAILED", "An account needs a page from HTTPS or localhost.");
  await repairWebCrypto();
  return new BrowserStorage({ prefix: `${folder}/` });
}

/** IndexedDB and Web Locks, which all tabs of an origin share. */
export class BrowserStorage implements DeviceStorage {
  readonly keepsCryptoKeys = true;
  readonly locks: Locks;
  readonly #options: BrowserStorageOptions;
  readonly #connections = new Set<{ close(): void }>();

  constructor(options: BrowserStorageOptions = {}) {
    const { prefix = "" } = options;
    this.#options = options;
    this.locks = {
      run: (name, work, signal) => navigator.locks.request(prefix + name, { signal }, work),
      isWanted: async (name) =>
        (await navigator.locks.query()).pending?.some((one) => one.name === prefix + name) ?? false,
    };
  }

  async open<Schema>(name: string, version: number, upgrade: Upgrade<Schema>): Promise<IDBPDatabase<Schema>> {
    const { prefix = "", onOutdated } = this.#options;
    const database: IDBPDatabase<Schema> = await openDB<Schema>(prefix + name, version, {
      upgrade: (opened, oldVersion, _, transaction) => upgrade(opened, oldVersion, transaction),
      // Another tab deletes or upgrades the database. The connection stays closed, so that this tab writes no more.
      blocking(_, newVersion) {
        database.close();
        if (newVersion !== null) onOutdated?.();
      },
    });
    this.#connections.add(database);
    return database;
  }

  async has(prefix: string): Promise<boolean> {
    const start = (this.#options.prefix ?? "") + prefix;
    return (await indexedDB.databases()).some(({ name }) => name?.startsWith(start));
  }

  async close(): Promise<void> {
    for (const connection of this.#connections) connection.close();
    this.#connections.clear();
  }
}

// The part of idb's connection that a device uses, on one SQLite file.
import { Refusal } from "../../node/errors.ts";
import type { KeyPath, StoreKey } from "./keys.ts";
import type { ObjectStore, Query } from "./object-store.ts";
import { type Layout, Tables } from "./tables.ts";
import { Transaction } from "./transaction.ts";

/** Changes the stores of a database that has an earlier version. */
export type SqliteUpgrade = (database: SqliteDatabase, oldVersion: number, transaction: Transaction) => void;

/** A database that all users of one storage share. */
export class SqliteDatabase {
  readonly #tables: Tables;
  #layout: Layout = {};
  /** Ends with the last transaction. */
  #idle: Promise<void> = Promise.resolve();
  #upgrade: Transaction | undefined;
  #isClosed = false;

  private constructor(tables: Tables) {
    this.#tables = tables;
  }

  /** Opens or creates a file. An upgrade is one transaction, so a failed one leaves the earlier version whole. */
  static async open(path: string, version: number, upgrade: SqliteUpgrade): Promise<SqliteDatabase> {
    const database = new SqliteDatabase(new Tables(path));
    try {
      await database.#bringTo(version, upgrade);
      return database;
    } catch (error) {
      await database.dispose();
      throw error;
    }
  }

  transaction(stores: string | readonly string[], mode: IDBTransactionMode = "readonly"): Transaction {
    if (this.#isClosed) throw new Refusal("CLOSED", "The account is closed.");
    const names = typeof stores === "string" ? [stores] : stores;
    const transaction = new Transaction(this.#tables, this.#layout, names, mode === "readonly", this.#idle);
    this.#idle = transaction.done.catch(() => undefined);
    return transaction;
  }

  createObjectStore(name: string, { keyPath = null }: { keyPath?: KeyPath | null } = {}): ObjectStore {
    if (!this.#upgrade) throw new DOMException("Only an upgrade creates stores.", "InvalidStateError");
    this.#layout[name] = { keyPath, indexes: {} };
    return this.#upgrade.objectStore(name);
  }

  get(store: string, query: Query): Promise<unknown> {
    return this.#read(store).get(query);
  }

  getKey(store: string, query: Query): Promise<StoreKey | undefined> {
    return this.#read(store).getKey(query);
  }

  getAll(store: string, query?: Query, limit?: number): Promise<unknown[]> {
    return this.#read(store).getAll(query, limit);
  }

  getAllKeys(store: string, query?: Query, limit?: number): Promise<StoreKey[]> {
    return this.#read(store).getAllKeys(query, limit);
  }

  getAllFromIndex(store: string, index: string, query?: Query, limit?: number): Promise<unknown[]> {
    return this.#read(store).index(index).getAll(query, limit);
  }

  async put(store: string, value: unknown, key?: StoreKey): Promise<StoreKey> {
    const transaction = this.transaction(store, "readwrite");
    const [stored] = await Promise.all([transaction.objectStore(store).put(value, key), transaction.done]);
    return stored;
  }

  /** Does nothing, since others may use the same file. The storage disposes of it. */
  close(): void {}

  /** Closes the file, once the transactions have ended. */
  async dispose(): Promise<void> {
    this.#isClosed = true;
    await this.#idle;
    this.#tables.close();
  }

  #read(store: string): ObjectStore {
    return this.transaction(store).objectStore(store);
  }

  async #bringTo(version: number, upgrade: SqliteUpgrade): Promise<void> {
    const stored = this.#tables.readLayout();
    this.#layout = stored.layout;
    if (stored.version > version) throw new DOMException("A later release has written this store.", "VersionError");
    if (stored.version === version) return;
    const transaction = this.transaction([], "versionchange");
    this.#upgrade = transaction;
    try {
      upgrade(this, stored.version, transaction);
      await transaction.write((tables) => tables.writeLayout(version, this.#layout));
    } catch (error) {
      transaction.error ??= error;
    }
    await transaction.done;
    this.#upgrade = undefined;
  }
}

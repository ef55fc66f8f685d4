// The part of idb's stores, indexes and cursors that a device uses.
import type { Bounds } from "../ranges.ts";
import { decodeKey, encodeKey, isKey, type KeyPath, readPath, type StoreKey } from "./keys.ts";
import { decodeValue, encodeValue, type Layout, type Row, type Selection, type Source, type Tables } from "./tables.ts";

/** One key, a range, or everything. */
export type Query = StoreKey | Bounds | null | undefined;

type Direction = "next" | "prev";

type Cursor = { key: StoreKey; primaryKey: StoreKey; value: unknown; update(value: unknown): Promise<StoreKey> };

/** What a store needs of its transaction. */
type StoreTransaction = {
  readonly layout: Layout;
  objectStore(name: string): ObjectStore;
  read<T>(work: (tables: Tables) => T): Promise<T>;
  write<T>(work: (tables: Tables) => T): Promise<T>;
};

function toRange(query: Query): Bounds | undefined {
  return isKey(query) ? { lower: query, upper: query, lowerOpen: false, upperOpen: false } : (query ?? undefined);
}

/** The reads that stores and indexes share. */
export class Listing {
  protected readonly transaction: StoreTransaction;
  protected readonly source: Source;

  constructor(transaction: StoreTransaction, source: Source) {
    this.transaction = transaction;
    this.source = source;
  }

  async get(query: Query): Promise<unknown> {
    const [value] = await this.getAll(query, 1);
    return value;
  }

  async getKey(query: Query): Promise<StoreKey | undefined> {
    const [key] = await this.getAllKeys(query, 1);
    return key;
  }

  async getAll(query?: Query, limit?: number): Promise<unknown[]> {
    const rows = await this.select({ range: toRange(query), limit });
    return rows.map(({ value }) => decodeValue(value));
  }

  async getAllKeys(query?: Query, limit?: number): Promise<StoreKey[]> {
    const rows = await this.select({ range: toRange(query), limit, isKeysOnly: true });
    return rows.map(({ primaryKey }) => decodeKey(primaryKey));
  }

  /** Returns the first position only. `iterate` moves on. */
  async openCursor(query?: Query, direction?: Direction): Promise<Cursor | null> {
    const first = await this.iterate(query, direction).next();
    return first.done ? null : first.value;
  }

  /** Reads one row at a time, so it sees the changes that are made meanwhile. */
  async *iterate(query?: Query, direction?: Direction): AsyncGenerator<Cursor> {
    const selection = { range: toRange(query), isReversed: direction === "prev", limit: 1 };
    for (let [row] = await this.select(selection); row; [row] = await this.select({ ...selection, after: row })) {
      yield this.#createCursor(row);
    }
  }

  [Symbol.asyncIterator](): AsyncGenerator<Cursor> {
    return this.iterate();
  }

  protected select(selection: Selection): Promise<Row[]> {
    return this.transaction.read((tables) => tables.select(this.source, selection));
  }

  #createCursor(row: Row): Cursor {
    const primaryKey = decodeKey(row.primaryKey);
    const store = this.transaction.objectStore(this.source.store);
    return {
      key: decodeKey(row.key),
      primaryKey,
      value: decodeValue(row.value),
      update: (value) => store.put(value, store.keyPath === null ? primaryKey : undefined),
    };
  }
}

/** A store within a transaction. */
export class ObjectStore extends Listing {
  readonly keyPath: KeyPath | null;
  readonly #indexes: Record<string, KeyPath>;

  constructor(transaction: StoreTransaction, name: string) {
    super(transaction, { store: name });
    const { keyPath, indexes } = transaction.layout[name]!;
    this.keyPath = keyPath;
    this.#indexes = indexes;
  }

  index(name: string): Listing {
    if (!this.#indexes[name]) throw new DOMException(`There is no index ${name}.`, "NotFoundError");
    return new Listing(this.transaction, { ...this.source, index: name });
  }

  /** Copies the value at once, so the caller may go on changing it. */
  put(value: unknown, key?: StoreKey): Promise<StoreKey> {
    const primaryKey = encodeKey(this.keyPath === null ? key : readPath(value, this.keyPath));
    const bytes = encodeValue(value);
    const indexKeys = new Map<string, Uint8Array>();
    for (const [name, path] of Object.entries(this.#indexes)) {
      const indexKey = readPath(value, path);
      if (isKey(indexKey)) indexKeys.set(name, encodeKey(indexKey));
    }
    return this.transaction.write((tables) => {
      tables.put(this.source.store, primaryKey, bytes, indexKeys);
      return decodeKey(primaryKey);
    });
  }

  delete(query: Query): Promise<void> {
    return this.transaction.write((tables) => {
      const rows = tables.select(this.source, { range: toRange(query), isKeysOnly: true });
      for (const { key } of rows) tables.delete(this.source.store, key);
    });
  }

  clear(): Promise<void> {
    return this.delete(null);
  }

  /** Only an upgrade may call it. */
  createIndex(index: string, path: KeyPath): void {
    this.#indexes[index] = path;
    const filled = this.transaction.write((tables) => {
      for (const { key, value } of tables.select(this.source, {})) {
        const indexKey = readPath(decodeValue(value), path);
        if (isKey(indexKey)) tables.addEntry({ ...this.source, index }, encodeKey(indexKey), key);
      }
    });
    // The transaction reports the failure.
    filled.catch(() => undefined);
  }
}

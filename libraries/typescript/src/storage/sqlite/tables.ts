// One database as one SQLite file: its records, their index entries, and its schema.
import { DatabaseSync, type SQLInputValue, type StatementSync } from "node:sqlite";
import { Deserializer, Serializer } from "node:v8";
import type { Bounds } from "../ranges.ts";
import { encodeKey, type KeyPath } from "./keys.ts";

/** The stores of a database, by name. */
export type Layout = Record<string, { keyPath: KeyPath | null; indexes: Record<string, KeyPath> }>;

/** A store, or one of its indexes. */
export type Source = { store: string; index?: string };

/** A record as a source lists it. In a store, both keys are the same. */
export type Row = { key: Uint8Array; primaryKey: Uint8Array; value: Uint8Array };

/** Which rows to list. `after` is the last row of a cursor. */
export type Selection = { range?: Bounds; isReversed?: boolean; after?: Row; limit?: number; isKeysOnly?: boolean };

// A rollback journal, unlike a write-ahead log, keeps no copy of an erased message.
const SETUP = `
  PRAGMA journal_mode = TRUNCATE;
  PRAGMA synchronous = FULL;
  PRAGMA secure_delete = ON;
  CREATE TABLE IF NOT EXISTS layout (version INTEGER PRIMARY KEY, stores TEXT NOT NULL);
  CREATE TABLE IF NOT EXISTS records (store TEXT, key BLOB, value BLOB NOT NULL, PRIMARY KEY (store, key));
  CREATE TABLE IF NOT EXISTS entries (
    store TEXT, name TEXT, key BLOB, primary_key BLOB, PRIMARY KEY (store, name, key, primary_key)
  ) WITHOUT ROWID;
  CREATE INDEX IF NOT EXISTS entries_of_record ON entries (store, primary_key);`;

/** Encodes a value by the structured clone algorithm, as a browser does. Later versions of V8 read the format. */
export function encodeValue(value: unknown): Uint8Array {
  const serializer = new Serializer();
  serializer.writeHeader();
  serializer.writeValue(value);
  return serializer.releaseBuffer();
}

/** Decodes what `encodeValue` has written. */
export function decodeValue(bytes: Uint8Array): unknown {
  const deserializer = new Deserializer(bytes);
  deserializer.readHeader();
  return deserializer.readValue();
}

/** The SQL of one file. The caller begins and ends the transactions. */
export class Tables {
  readonly #sql: DatabaseSync;
  readonly #statements = new Map<string, StatementSync>();

  constructor(path: string) {
    this.#sql = new DatabaseSync(path);
    try {
      this.#sql.exec(SETUP);
    } catch (error) {
      this.#sql.close();
      throw error;
    }
  }

  execute(statement: "BEGIN" | "COMMIT" | "ROLLBACK"): void {
    this.#sql.exec(statement);
  }

  /** The version is 0 in a new file. */
  readLayout(): { version: number; layout: Layout } {
    const row = this.#prepare("SELECT version, stores FROM layout").get();
    return { version: Number(row?.version ?? 0), layout: JSON.parse(String(row?.stores ?? "{}")) as Layout };
  }

  writeLayout(version: number, layout: Layout): void {
    this.#prepare("DELETE FROM layout").run();
    this.#prepare("INSERT INTO layout (version, stores) VALUES (?, ?)").run(version, JSON.stringify(layout));
  }

  /** Lists rows in the order of their keys, and then of their primary keys. */
  select({ store, index }: Source, { range, isReversed, after, limit = -1, isKeysOnly }: Selection): Row[] {
    const primaryKey = index === undefined ? "t.key" : "t.primary_key";
    const conditions = ["t.store = ?"];
    const parameters: SQLInputValue[] = [store];

    function require(condition: string, ...values: SQLInputValue[]): void {
      conditions.push(condition);
      parameters.push(...values);
    }

    if (index !== undefined) require("t.name = ?", index);
    // A cursor's position replaces the bound that it has passed. With both, SQLite would scan from the bound each time.
    if (range?.lower !== undefined && !(after && !isReversed)) {
      require(range.lowerOpen ? "t.key > ?" : "t.key >= ?", encodeKey(range.lower));
    }
    if (range?.upper !== undefined && !(after && isReversed)) {
      require(range.upperOpen ? "t.key < ?" : "t.key <= ?", encodeKey(range.upper));
    }
    if (after) require(`(t.key, ${primaryKey}) ${isReversed ? "<" : ">"} (?, ?)`, after.key, after.primaryKey);

    const joined = "(SELECT value FROM records WHERE store = t.store AND key = t.primary_key)";
    const value = index === undefined ? "t.value" : joined;
    const direction = isReversed ? "DESC" : "ASC";
    const text = `
      SELECT t.key AS key, ${primaryKey} AS primaryKey, ${isKeysOnly ? "x''" : value} AS value
      FROM ${index === undefined ? "records" : "entries"} AS t
      WHERE ${conditions.join(" AND ")}
      ORDER BY t.key ${direction}, ${primaryKey} ${direction}
      LIMIT ?`;
    return this.#prepare(text).all(...parameters, limit) as Row[];
  }

  /** Replaces a record, with its keys in the indexes. */
  put(store: string, key: Uint8Array, value: Uint8Array, indexKeys: Map<string, Uint8Array>): void {
    this.delete(store, key);
    this.#prepare("INSERT INTO records (store, key, value) VALUES (?, ?, ?)").run(store, key, value);
    for (const [index, indexKey] of indexKeys) this.addEntry({ store, index }, indexKey, key);
  }

  addEntry({ store, index }: Required<Source>, key: Uint8Array, primaryKey: Uint8Array): void {
    const insert = this.#prepare("INSERT INTO entries (store, name, key, primary_key) VALUES (?, ?, ?, ?)");
    insert.run(store, index, key, primaryKey);
  }

  delete(store: string, key: Uint8Array): void {
    this.#prepare("DELETE FROM entries INDEXED BY entries_of_record WHERE store = ? AND primary_key = ?").run(
      store,
      key,
    );
    this.#prepare("DELETE FROM records WHERE store = ? AND key = ?").run(store, key);
  }

  close(): void {
    this.#sql.close();
  }

  #prepare(text: string): StatementSync {
    const statement = this.#statements.get(text) ?? this.#sql.prepare(text);
    this.#statements.set(text, statement);
    return statement;
  }
}

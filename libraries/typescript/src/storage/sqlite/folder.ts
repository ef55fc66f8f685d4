// A device's storage in Node.js: a folder with one SQLite file for each database.
import { closeSync, mkdirSync, openSync, readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { DatabaseSync } from "node:sqlite";
import type { IDBPDatabase } from "idb";
import { Refusal } from "../../node/errors.ts";
import type { DeviceStorage, Upgrade } from "../storage.ts";
import { SqliteDatabase, type SqliteUpgrade } from "./database.ts";
import { ProcessLocks } from "./locks.ts";

const SQLITE_BUSY = 5;

/** Opens the storage of Node.js. */
export async function openStorage(folder: string): Promise<DeviceStorage> {
  return new FolderStorage(resolve(folder));
}

/** Two processes would send with the same MLS secrets, so the folder is locked for as long as it is open. */
class FolderStorage implements DeviceStorage {
  readonly keepsCryptoKeys = false;
  readonly locks = new ProcessLocks();
  readonly #folder: string;
  readonly #lock: DatabaseSync;
  readonly #databases = new Map<string, Promise<SqliteDatabase>>();
  #closing: Promise<void> | undefined;

  constructor(folder: string) {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    this.#folder = folder;
    this.#lock = lockFolder(folder);
  }

  async open<Schema>(name: string, version: number, upgrade: Upgrade<Schema>): Promise<IDBPDatabase<Schema>> {
    if (this.#closing) throw new Refusal("CLOSED", "The account is closed.");
    const opening = this.#databases.get(name) ?? this.#openFile(name, version, upgrade as unknown as SqliteUpgrade);
    this.#databases.set(name, opening);
    return (await opening) as unknown as IDBPDatabase<Schema>;
  }

  async has(prefix: string): Promise<boolean> {
    return readdirSync(this.#folder).some((name) => name.startsWith(prefix) && name.endsWith(".db"));
  }

  close(): Promise<void> {
    this.#closing ??= this.#closeAll();
    return this.#closing;
  }

  #openFile(name: string, version: number, upgrade: SqliteUpgrade): Promise<SqliteDatabase> {
    const path = join(this.#folder, `${name.replaceAll("/", "-")}.db`);
    // It holds keys, and SQLite would create it for everybody to read. Its journal gets the same mode.
    closeSync(openSync(path, "a", 0o600));
    return SqliteDatabase.open(path, version, upgrade);
  }

  async #closeAll(): Promise<void> {
    for (const opened of await Promise.allSettled(this.#databases.values())) {
      if (opened.status === "fulfilled") await opened.value.dispose();
    }
    this.#lock.close();
  }
}

/** SQLite's lock ends with its process, so a killed program leaves none behind. */
function lockFolder(folder: string): DatabaseSync {
  const lock = new DatabaseSync(join(folder, "lock"));
  try {
    lock.exec("PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE");
    return lock;
  } catch (error) {
    lock.close();
    if ((error as { errcode?: number }).errcode !== SQLITE_BUSY) throw error;
    throw new Refusal("STORE_IN_USE", `Another account object or program has ${folder} open.`);
  }
}

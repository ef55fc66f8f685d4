// What a device needs of its platform. Browsers have it in IndexedDB and Web Locks, and Node.js in sqlite/.
import type { IDBPDatabase, IDBPTransaction, StoreNames } from "idb";

/** Makes a transaction wait for the disk, so that a power loss cannot undo what the device has acted on. */
export const DURABLE = { durability: "strict" } as const;

/** Brings a database from `oldVersion`, which is 0 for a new one, to the present version. */
export type Upgrade<Schema> = (
  database: IDBPDatabase<Schema>,
  oldVersion: number,
  transaction: IDBPTransaction<Schema, StoreNames<Schema>[], "versionchange">,
) => void;

/** Named locks, which hold among all who have the same storage open. */
export type Locks = {
  /** Runs work once it has the lock. `signal` only ends the wait. */
  run<T>(name: string, work: () => Promise<T>, signal?: AbortSignal): Promise<T>;
  /** Whether somebody waits for a lock. */
  isWanted(name: string): Promise<boolean>;
};

/** The databases of one device. */
export type DeviceStorage = {
  /** Opens or creates a database. Each call returns a connection that the caller may close. */
  open<Schema>(name: string, version: number, upgrade: Upgrade<Schema>): Promise<IDBPDatabase<Schema>>;
  /** Whether there is a database whose name begins so. */
  has(prefix: string): Promise<boolean>;
  locks: Locks;
  /** Whether it stores a CryptoKey, which no script can export. Otherwise, keys are stored as bytes. */
  keepsCryptoKeys: boolean;
  /** Closes all connections, once their transactions have ended. */
  close(): Promise<void>;
};

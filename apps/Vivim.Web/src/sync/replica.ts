// This browser's replica in IndexedDB. Reading and editing need no node. Values lie here unencrypted, as messages do.
import { toHex, utf8 } from "@vivim/client/internal/protocol/encoding.ts";
import { DURABLE } from "@vivim/client/internal/storage/storage.ts";
import { type DBSchema, type IDBPDatabase, type IDBPTransaction, openDB, type StoreNames } from "idb";
import { getReplicaName } from "../device/database.ts";
import { requireSession } from "../device/device.ts";
import { publish } from "../device/tabs.ts";
import type { Head } from "./checkpoint.ts";
import type { Obstacle } from "./compaction.ts";
import { toDigest, type Totals } from "./digest.ts";
import type { Signed } from "./operation.ts";
import { createRegister, type Edit, type Entry, MAX_VALUE_BYTES, planEdit, type Register } from "./register.ts";

/** Names an entry. */
export type EntryKey = [document: string, name: string, item: string];

/** `key` has signed it. It has `lockedBy` while it waits for the archive key of that id. */
export type StoredHead = Head & { key: string; lockedBy?: string; isOpened: boolean; isCheckpoint?: boolean };

/** The own log, with the sequence and the clock of the last operation that this store has written. */
export type OwnLog = { salt: Uint8Array; sequence: bigint; clock: bigint };

/** What synchronisations have found. */
export type Findings = {
  /** When one last ended with equal digests. */
  syncedMs?: number;
  /** Why the last one has failed. */
  failure?: string;
  /** Why the last one has not compacted, although it should have. */
  obstacle?: Obstacle;
  /** The clocks of the operations that this store has written, and that no operator is known to have. */
  unsent?: bigint[];
};

/** `checkpoints` has the ids of those that are applied. */
export type State = Totals & Findings & { own?: OwnLog; checkpoints?: string[] };

/** `locked` counts the operations whose key this browser lacks. */
export type Status = Findings & { digest: string; changes: number; pending: number; locked: number };

interface Schema extends DBSchema {
  state: { key: "current"; value: State };
  heads: { key: string; value: StoredHead; indexes: { log: string; lockedBy: string } };
  operations: { key: string; value: Signed };
  registers: { key: EntryKey; value: Register & { key: EntryKey } };
  pending: { key: EntryKey; value: Edit & { key: EntryKey } };
}

/** A durable transaction over all stores. */
export type Writing = IDBPTransaction<Schema, StoreNames<Schema>[], "readwrite">;

/** The state of a new replica. */
export const EMPTY_STATE: State = { sum: 0n, count: 0 };

let connection: Promise<IDBPDatabase<Schema>> | undefined;

/** Returns the tab's one connection. It closes for good when the user signs out. */
export function openReplica(): Promise<IDBPDatabase<Schema>> {
  connection ??= connect(requireSession().key.publicKey);
  return connection;
}

async function connect(publicKey: Uint8Array): Promise<IDBPDatabase<Schema>> {
  const opened: IDBPDatabase<Schema> = await openDB<Schema>(getReplicaName(publicKey), 1, {
    upgrade(database) {
      database.createObjectStore("state");
      database.createObjectStore("operations");
      database.createObjectStore("registers", { keyPath: "key" });
      database.createObjectStore("pending", { keyPath: "key" });
      const heads = database.createObjectStore("heads", { keyPath: "id" });
      for (const index of ["log", "lockedBy"] as const) heads.createIndex(index, index);
    },
    blocking: () => opened.close(),
  });
  return opened;
}

/** Copies the replica, with its waiting edits, to the key that replaces this browser's. That key begins a log of its own. */
export async function inheritReplica(heirKey: Uint8Array): Promise<void> {
  const [former, heir] = await Promise.all([openReplica(), connect(heirKey)]);
  try {
    for (const name of former.objectStoreNames) {
      const [keys, rows] = await Promise.all([former.getAllKeys(name), former.getAll(name)]);
      const { store, done } = heir.transaction(name, "readwrite", DURABLE);
      await Promise.all([...rows.map((row, index) => store.put(row, store.keyPath ? undefined : keys[index])), done]);
    }
  } finally {
    heir.close();
  }
}

/** Writers take turns, across tabs, because no transaction outlasts encrypting. The work must not wait for the node. */
export async function inTurn<T>(work: () => Promise<T>): Promise<T> {
  return navigator.locks.request("replica", work);
}

/** Begins a transaction, which must wait for nothing but its own requests. */
export async function beginWriting(): Promise<Writing> {
  const database = await openReplica();
  const transaction = database.transaction([...database.objectStoreNames], "readwrite", DURABLE);
  // The failure of a request is the one to report.
  transaction.done.catch(() => undefined);
  return transaction;
}

/** Reads the totals and the own log. */
export async function readState(): Promise<State> {
  return (await (await openReplica()).get("state", "current")) ?? EMPTY_STATE;
}

/** Reads the digest and the counts. */
export async function readStatus(): Promise<Status> {
  const transaction = (await openReplica()).transaction(["state", "pending", "heads"]);
  const [state = EMPTY_STATE, pending, locked] = await Promise.all([
    transaction.objectStore("state").get("current"),
    transaction.objectStore("pending").count(),
    transaction.objectStore("heads").index("lockedBy").count(),
  ]);
  const { count: changes, syncedMs, failure, obstacle } = state;
  return { digest: toHex(toDigest(state)), changes, pending, locked, syncedMs, failure, obstacle };
}

/** Reads an entry of a document without items. */
export async function readEntry(document: string, name: string): Promise<Entry> {
  const transaction = (await openReplica()).transaction(["registers", "pending"]);
  const [register = createRegister(), edit] = await Promise.all([
    transaction.objectStore("registers").get([document, name, ""]),
    transaction.objectStore("pending").get([document, name, ""]),
  ]);
  return { register, edit };
}

/** Reads all entries of a document without items, by name. Removed ones are among them. */
export async function listEntries(document: string): Promise<Map<string, Entry>> {
  // An array sorts after every string.
  const range = IDBKeyRange.bound([document], [document, []]);
  const transaction = (await openReplica()).transaction(["registers", "pending"]);
  const [registers, edits] = await Promise.all([
    transaction.objectStore("registers").getAll(range),
    transaction.objectStore("pending").getAll(range),
  ]);
  const entries = new Map<string, Entry>();
  for (const register of registers) if (!register.key[2]) entries.set(register.key[1], { register, edit: undefined });
  for (const edit of edits) {
    entries.set(edit.key[1], { register: entries.get(edit.key[1])?.register ?? createRegister(), edit });
  }
  return entries;
}

/** Reads the items of a document of lists, by the list's name. Only the command line edits those. */
export async function listItems(document: string): Promise<Map<string, string[]>> {
  const registers = await (await openReplica()).getAll("registers", IDBKeyRange.bound([document], [document, []]));
  const keys = registers.filter(({ live }) => live[0]?.value !== undefined).map(({ key }) => key);
  const lists = Map.groupBy(keys, ([, name]) => name);
  return new Map([...lists].map(([name, items]) => [name, items.map(([, , item]) => item)]));
}

/** Stores a pending edit durably. An undefined value removes the entry, and `seen` is that of `planEdit`. */
export async function writeEntry(
  document: string,
  name: string,
  value: string | undefined,
  seen?: string[],
): Promise<void> {
  if (utf8(value ?? "").length > MAX_VALUE_BYTES) throw new Error("A text of over 64 KiB stays in this browser.");
  await inTurn(async () => {
    const key: EntryKey = [document, name, ""];
    const edit = planEdit(await readEntry(document, name), value, Date.now(), seen);
    const { store, done } = (await openReplica()).transaction("pending", "readwrite", DURABLE);
    await Promise.all([edit ? store.put({ ...edit, key }) : store.delete(key), done]);
  });
  publish("replicaChanged", null);
}

/** Records what a synchronisation has found. */
export async function noteOutcome(outcome: Findings): Promise<void> {
  await inTurn(async () => (await openReplica()).put("state", { ...(await readState()), ...outcome }, "current"));
  publish("replicaChanged", null);
}

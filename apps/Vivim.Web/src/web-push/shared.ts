// What the tabs and the service worker share about pushes. A worker cannot read localStorage.
import { type DBSchema, type IDBPDatabase, openDB } from "idb";

/** The records, by name. */
export type Shared = {
  /** Whether the user has turned notifications on in this browser. */
  isOn: boolean;
  /** The circles' names, by conversation. */
  names: Record<string, string>;
  /** The number on the app's icon, and the chats that it counts already. */
  badge: { count: number; chats: string[] };
};

/** What the worker tells a tab: that a push has come, or that the user wants to see a view. */
export type WorkerMessage = { kind: "pushed" } | { kind: "open"; path: string };

interface Schema extends DBSchema {
  records: { key: keyof Shared; value: Shared[keyof Shared] };
}

const NAME = "vivim-web-push";

/** Reads a record. */
export function readShared<K extends keyof Shared>(name: K): Promise<Shared[K] | undefined> {
  return withDatabase(async (database) => (await database.get("records", name)) as Shared[K] | undefined);
}

/** Replaces some records, unless notifications are off and stay so. Nothing then outlasts a sign-out. */
export function writeShared(records: Partial<Shared>): Promise<void> {
  return withDatabase(async (database) => {
    const { store, done } = database.transaction("records", "readwrite");
    if (!records.isOn && !(await store.get("isOn"))) return;
    const writes = Object.entries(records).map(([name, value]) => store.put(value, name as keyof Shared));
    await Promise.all([...writes, done]);
  });
}

/** Deletes all records. */
export function eraseShared(): Promise<void> {
  return withDatabase((database) => database.clear("records"));
}

/** A connection that a sleeping worker kept would block a later version of the database. */
async function withDatabase<T>(work: (database: IDBPDatabase<Schema>) => Promise<T>): Promise<T> {
  const database = await openDB<Schema>(NAME, 1, { upgrade: (opened) => void opened.createObjectStore("records") });
  return work(database).finally(() => database.close());
}

// A device's copies of its key operations, removals, deletions and recent texts: docs/spec/healing.md#the-chain.
// It mirrors ActionJournal.cs, and holds no key.
import type { DBSchema, IDBPDatabase } from "idb";
import { toHex } from "../protocol/encoding.ts";
import type { Key } from "../protocol/signing.ts";
import { JOURNAL_NAME } from "../storage/names.ts";
import { type DeviceStorage, DURABLE } from "../storage/storage.ts";
import { decodeBody, type Signed } from "../transactions/entry.ts";
import { signSpares, type Spare } from "./spares.ts";

/**
 * A transaction that has succeeded. An entry replaces that of the same `name`, so a post's deletion erases its text.
 * `subject` is the post's id, if it has one. Only a key operation has `spares`.
 */
export type JournalEntry = Signed & { name: string; person: string; subject: string; timeMs: number; spares: Spare[] };

interface Schema extends DBSchema {
  entries: { key: string; value: JournalEntry };
}

/** Notes a transaction that has succeeded, if the journal keeps its kind. `key` is its signer. */
export async function keep(storage: DeviceStorage, signed: Signed, key: Key): Promise<void> {
  const { sender, action } = decodeBody(signed.transaction);
  const write = async (person: string, kind: string, subject = "", spares: Spare[] = []) => {
    const entry = { ...signed, name: `${person}/${kind}/${subject}`, person, subject, timeMs: Date.now(), spares };
    await change(storage, (store) => store.put(entry, entry.name));
  };
  switch (action.case) {
    case "keyOperation": {
      const { identity, signingKey, previous } = action.value;
      return write(identity, "keys", `${signingKey}/${previous}`, await signSpares(signed, key));
    }
    case "addDevice":
      return change(storage, (store) => store.delete(`${sender}/device/${action.value.device?.key}`));
    case "removeDevice":
      return write(sender, "device", action.value.key);
    case "deleteAccount":
      return write(sender, "account");
    case "deletePost":
      return write(sender, "post", toHex(action.value.post));
    case "editPost":
      return signed.document && write(sender, "post", toHex(action.value.post));
    case "post":
      return signed.document && write(sender, "post", signed.id);
    case "setProfile":
      return signed.document && write(sender, "profile");
  }
}

/** Reads a person's entries, oldest first. */
export async function listJournal(storage: DeviceStorage, person: string): Promise<JournalEntry[]> {
  if (!(await storage.has(JOURNAL_NAME))) return [];
  const entries = await use(storage, (database) => database.getAll("entries"));
  return entries.filter((entry) => entry.person === person).sort((a, b) => a.timeMs - b.timeMs);
}

/** Removes entries, except those that a later action has replaced since they were read. */
export async function forget(storage: DeviceStorage, entries: JournalEntry[]): Promise<void> {
  if (entries.length === 0) return;
  await change(storage, async (store) => {
    for (const { name, id } of entries) if ((await store.get(name))?.id === id) await store.delete(name);
  });
}

const beginChange = (database: IDBPDatabase<Schema>) => database.transaction("entries", "readwrite", DURABLE);

function change(storage: DeviceStorage, work: (store: ReturnType<typeof beginChange>["store"]) => Promise<unknown>) {
  return use(storage, async (database) => {
    const { store, done } = beginChange(database);
    await Promise.all([work(store), done]);
  });
}

async function use<T>(storage: DeviceStorage, work: (database: IDBPDatabase<Schema>) => Promise<T>): Promise<T> {
  const database = await storage.open<Schema>(JOURNAL_NAME, 1, (opened) => opened.createObjectStore("entries"));
  try {
    return await work(database);
  } finally {
    database.close();
  }
}

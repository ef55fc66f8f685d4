// Everything that the user does on the chain waits here, durably and in order.
import { DURABLE } from "@vivim/client/internal/storage/storage.ts";
import {
  type Action,
  type Content,
  createEntry,
  type Entry,
  isSameAction,
} from "@vivim/client/internal/transactions/entry.ts";
import { openDatabase } from "../device/database.ts";
import { requireSession } from "../device/device.ts";
import { publish, subscribe } from "../device/tabs.ts";

/** An entry with its key in the outbox. */
export type StoredEntry = { id: number; entry: Entry };

const MAX_ENTRIES = 200;

/** Adds an action of the user, and returns once it is on the disk. It skips the repeat of any action but a post. */
export async function enqueue(summary: string, action: Action, content?: Content, replaces?: string): Promise<void> {
  await addEntry(summary, action, content, replaces);
}

/**
 * Adds an action that is of no use without its caller, and returns once the chain has accepted it.
 * A refusal or `signal` discards the entry, unless it is signed and still under way.
 */
export async function enqueueAndWait(
  summary: string,
  action: Action,
  signal: AbortSignal,
  content?: Content,
): Promise<void> {
  signal.throwIfAborted();
  const database = await openDatabase();
  // No tab can report on the entry before these listeners exist: they follow in the task that commits it.
  const id = await addEntry(summary, action, content);
  if (id === undefined) throw new Error("This action is already in the outbox.");
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const abort = () => reject(signal.reason);
  const subscriptions = [
    subscribe("sent", (sent) => sent.id === id && resolve()),
    subscribe("discarded", (discarded) => discarded === id && reject(new Error("The action has been discarded."))),
    subscribe("outboxChanged", async () => {
      const failure = (await database.get("outbox", id))?.failure;
      if (failure !== undefined) reject(new Error(failure));
    }),
  ];
  signal.addEventListener("abort", abort);
  try {
    signal.throwIfAborted();
    await promise;
  } catch (error) {
    await discardEntry(id);
    throw error;
  } finally {
    signal.removeEventListener("abort", abort);
    for (const unsubscribe of subscriptions) unsubscribe();
  }
}

/** Returns the new entry's key, or undefined if the last entry already does the same. */
async function addEntry(
  summary: string,
  action: Action,
  content?: Content,
  replaces?: string,
): Promise<number | undefined> {
  const database = await openDatabase();
  if ((await database.count("outbox")) >= MAX_ENTRIES) {
    throw new Error(`The outbox is full: it holds at most ${MAX_ENTRIES} actions.`);
  }
  const { store, done } = database.transaction("outbox", "readwrite", DURABLE);
  const entry = { ...createEntry(summary, requireSession().did, action, content), replaces };
  const last = await store.openCursor(null, "prev");
  const isRepeat = last && last.value.failure === undefined && isSameAction(last.value, entry);
  // People do say the same thing twice, and `useAct` has already dropped a double click.
  if (isRepeat && action.case !== "post") return undefined;
  const [id] = await Promise.all([store.add(entry), done]);
  publish("outboxChanged", null);
  return id;
}

/** Returns all entries, oldest first. */
export async function listEntries(): Promise<StoredEntry[]> {
  const database = await openDatabase();
  const entries: StoredEntry[] = [];
  for await (const { key, value } of database.transaction("outbox").store) {
    entries.push({ id: key, entry: value });
  }
  return entries;
}

/** A node may already have a signed entry, so that cannot be taken back while it is under way. */
export function canDiscard(entry: Entry): boolean {
  return !entry.signed || entry.failure !== undefined;
}

/** Removes an entry, unless it has been signed meanwhile. Returns whether it has. */
export async function discardEntry(id: number): Promise<boolean> {
  let isDiscarded = false;
  await updateEntry(id, (entry) => {
    isDiscarded = canDiscard(entry);
    return isDiscarded ? undefined : entry;
  });
  if (isDiscarded) publish("discarded", id);
  return isDiscarded;
}

/** Puts a failed entry back in line. */
export async function retryEntry(id: number): Promise<void> {
  await updateEntry(id, (entry) => ({ ...entry, failure: undefined }));
}

/** Replaces an entry, or deletes it if `update` returns undefined. Returns false if the entry is already gone. */
export async function updateEntry(id: number, update: (entry: Entry) => Entry | undefined): Promise<boolean> {
  const database = await openDatabase();
  const { store, done } = database.transaction("outbox", "readwrite", DURABLE);
  const current = await store.get(id);
  if (!current) return false;
  const next = update(current);
  await Promise.all([next ? store.put(next, id) : store.delete(id), done]);
  publish("outboxChanged", null);
  return true;
}

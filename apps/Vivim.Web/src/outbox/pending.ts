// The outbox as views see it. They lay its actions over the node's answers, so an action shows at once in every tab,
// survives a reload, and is rolled back if it fails.
import { decodeBody } from "@vivim/client/internal/transactions/entry.ts";
import type { TransactionBody } from "@vivim/client/protos/transaction_pb.js";
import { createStore, useStore } from "../device/store.ts";
import { type EntryProgress, subscribe } from "../device/tabs.ts";
import { listEntries, type StoredEntry } from "./outbox.ts";

/** An entry with its decoded action. `delay` says why its last attempt has failed. */
export type PendingEntry = StoredEntry & { action: TransactionBody["action"]; delay?: string };

const pending = createStore<PendingEntry[]>([]);

/** How deep the entry under way is. It stands apart from the entries, so that a new block does not render every post. */
export const progress = createStore<EntryProgress | undefined>(undefined);

/** Follows the outbox. A sent entry stays until `refresh` has fetched its effect, so that no view flickers. */
export async function trackOutbox(refresh: (action: PendingEntry["action"]) => Promise<unknown>): Promise<void> {
  const refreshing = new Map<number, StoredEntry>();
  let delayed: { id: number; reason: string } | undefined;

  async function reload(): Promise<void> {
    const stored = (await listEntries()).filter(({ id }) => !refreshing.has(id));
    // Each read makes new blobs of the same files, which would restart a video that plays.
    const contents = new Map(pending.get().map(({ id, entry }) => [id, entry.content]));
    const entries = [...refreshing.values(), ...stored].map(({ id, entry }) => ({
      id,
      entry: { ...entry, content: contents.get(id) ?? entry.content },
      action: decodeBody(entry).action,
      delay: delayed?.id === id ? delayed.reason : undefined,
    }));
    pending.set(entries);
    if (!entries.some(({ id, entry }) => id === progress.get()?.id && entry.failure === undefined))
      progress.set(undefined);
  }

  subscribe("outboxChanged", reload);
  subscribe("delayed", (message) => {
    delayed = message;
    progress.set(undefined);
    return reload();
  });
  subscribe("progressed", async (message) => {
    progress.set(message);
    if (delayed?.id !== message.id) return;
    delayed = undefined;
    await reload();
  });
  subscribe("sent", async ({ id, entry }) => {
    delayed = undefined;
    refreshing.set(id, { id, entry });
    await refresh(decodeBody(entry).action);
    refreshing.delete(id);
    await reload();
  });
  await reload();
}

/** All entries, oldest first, failed ones included. */
export function useOutbox(): PendingEntry[] {
  return useStore(pending);
}

/** The entries that are expected to succeed, oldest first. */
export function usePendingEntries(): PendingEntry[] {
  return useOutbox().filter(({ entry }) => entry.failure === undefined);
}

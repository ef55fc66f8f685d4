// Empties the outbox. One tab sends for all, so no two take the same nonce.
import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { backOff, retry } from "@vivim/client/internal/node/retry.ts";
import { deliver } from "@vivim/client/internal/transactions/delivery.ts";
import { openDatabase } from "../device/database.ts";
import { requireSession } from "../device/device.ts";
import { publish, runAsLeader, subscribe } from "../device/tabs.ts";
import { describeDelay, describeError } from "../node/errors.ts";
import { getDestination } from "./destination.ts";
import { listEntries, type StoredEntry, updateEntry } from "./outbox.ts";
import { checkReplaced } from "./replaced.ts";

/** Sends the entries one after another. A failed entry waits for the user, and holds up no other. */
export function startSender(): void {
  runAsLeader("outbox", async () => {
    for (;;) {
      const changed = Promise.withResolvers<null>();
      const unsubscribe = subscribe("outboxChanged", changed.resolve);
      try {
        const next = (await listEntries()).find(({ entry }) => entry.failure === undefined);
        await (next ? send(next) : changed.promise);
      } catch (error) {
        // The browser's storage has failed. The entries are as they were.
        console.warn(error);
        await backOff(Infinity);
      }
      unsubscribe();
    }
  });
}

/** Starts to watch for what the node loses. Its code loads apart from the feed, which does not wait for it. */
export async function startResending(): Promise<void> {
  const { watchLosses } = await import("./resending.ts").catch(throwLoadError);
  watchLosses();
}

async function send({ id, entry }: StoredEntry): Promise<void> {
  const database = await openDatabase();
  const discarded = new AbortController();
  const unsubscribe = subscribe("outboxChanged", async () => {
    if ((await database.getKey("outbox", id)) === undefined) discarded.abort();
  });
  const { signal } = discarded;
  const onRetry = (error: unknown) => publish("delayed", { id, reason: describeDelay(error) });
  try {
    await retry(() => checkReplaced(entry), { signal, onRetry });
    const height = await deliver(getDestination(), entry, {
      key: requireSession().key,
      signal,
      onRetry,
      onProgress: (text) => publish("progressed", { id, summary: entry.summary, text }),
      async save() {
        if (!(await updateEntry(id, () => entry))) throw new Error("The entry has been discarded.");
      },
    });
    publish("sent", { id, entry, height });
  } catch (error) {
    await updateEntry(id, () => ({ ...entry, failure: describeError(error) }));
    return;
  } finally {
    unsubscribe();
  }
  await updateEntry(id, () => undefined);
}

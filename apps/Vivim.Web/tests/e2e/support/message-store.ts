// Looks into a browser's database of messages, and damages it.
import { randomBytes } from "node:crypto";
import type { JSHandle, Page } from "@playwright/test";
import { decodeGroup, encodeGroup } from "@vivim/client/internal/messages/crypto/mls.ts";
import type { CircleState, EventRow } from "@vivim/client/internal/messages/database.ts";

/** `Stage.archived`. */
const ARCHIVED = 2;

/** Makes a page store as Safari does: a value with an X25519 key raises no error, and comes back as null. */
export async function imitateSafariStorage(page: Page): Promise<void> {
  await page.addInitScript(() => {
    function hasX25519Key(value: unknown): boolean {
      if (value instanceof CryptoKey) return value.algorithm.name === "X25519";
      if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return false;
      return Object.values(value).some(hasX25519Key);
    }

    const { put } = IDBObjectStore.prototype;
    IDBObjectStore.prototype.put = function (value, key) {
      return put.call(this, hasX25519Key(value) ? null : value, key);
    };
  });
}

/** Whether the browser has events, and has put them all into the archive. */
export async function hasArchivedAll(page: Page): Promise<boolean> {
  const store = await readStore<EventRow>(page, "events");
  const stages = await store.evaluate(({ rows }) => rows.filter(({ expiry }) => !expiry).map(({ stage }) => stage));
  return stages.length > 0 && stages.every((stage) => stage === ARCHIVED);
}

/** The epoch of a conversation's circle, as far as the browser has read it. */
export async function readEpoch(page: Page, conversation: string): Promise<bigint | undefined> {
  const store = await readStore<CircleState>(page, "circles");
  return store.evaluate(({ rows }, id) => rows.find((row) => row.conversation === id)?.epoch, conversation);
}

/** Replaces the secrets of a conversation's stored group, and leaves its tree and its epoch. */
export async function spoilGroup(page: Page, conversation: string): Promise<void> {
  const lock = await page.evaluateHandle(
    () =>
      new Promise<{ release: (value: void) => void }>((resolve) => {
        void navigator.locks.request("messages", () => new Promise((release) => resolve({ release })));
      }),
  );
  const store = await readStore<CircleState>(page, "circles");
  const circle = await store.evaluateHandle(
    ({ rows }, id) => rows.find((row) => row.conversation === id)!,
    conversation,
  );
  const group = decodeGroup(Uint8Array.from(await circle.evaluate((state) => [...state.group!])));
  const secrets = Object.keys(group.keySchedule).map((name) => [name, randomBytes(32)]);
  const spoiled = [...encodeGroup({ ...group, keySchedule: Object.fromEntries(secrets) })];
  await store.evaluate(
    ({ database }, { circle, spoiled }) => {
      const transaction = database.transaction("circles", "readwrite");
      transaction.objectStore("circles").put({ ...circle, group: Uint8Array.from(spoiled) });
      return new Promise<void>((resolve) => transaction.addEventListener("complete", () => resolve()));
    },
    { circle, spoiled },
  );
  await lock.evaluate(({ release }) => release());
}

function readStore<Row>(page: Page, store: string): Promise<JSHandle<{ database: IDBDatabase; rows: Row[] }>> {
  return page.evaluateHandle(async (store) => {
    const settle = <R>(request: IDBRequest<R>) =>
      new Promise<R>((resolve, reject) => {
        request.onsuccess = () => resolve(request.result);
        request.onerror = () => reject(request.error);
      });
    const name = (await indexedDB.databases()).find((one) => one.name?.startsWith("vivim-messages"))?.name;
    if (!name) throw new Error("The browser has no database of messages.");
    const database = await settle(indexedDB.open(name));
    const rows: Row[] = await settle(database.transaction(store).objectStore(store).getAll());
    return { database, rows };
  }, store);
}

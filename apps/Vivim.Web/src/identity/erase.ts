// Signing out, which leaves nothing of the account in this browser.
import { getCheckpointsName, JOURNAL_NAME } from "@vivim/client/internal/storage/names.ts";
import { DURABLE } from "@vivim/client/internal/storage/storage.ts";
import { deleteDB } from "idb";
import { isOfKey, openDatabase } from "../device/database.ts";
import { device, eraseJoining } from "../device/device.ts";
import { eraseTrace, findTrace } from "../device/eviction.ts";
import { publish } from "../device/tabs.ts";

/**
 * Deletes the key, the pinned chain, the messages, the replica, the journal, the outbox and the drafts, and reloads all
 * tabs.
 */
export async function eraseDevice(): Promise<void> {
  await endWebPush();
  // An interrupted change of key leaves the databases of two keys.
  await Promise.all((await indexedDB.databases()).map(({ name = "" }) => isOfKey(name) && deleteDB(name)));
  await deleteDB(JOURNAL_NAME);
  if (device.genesis.work) await deleteDB(getCheckpointsName(device.genesis.hash));
  await eraseJoining();
  const database = await openDatabase();
  const names = [...database.objectStoreNames];
  const transaction = database.transaction(names, "readwrite", DURABLE);
  await Promise.all([...names.map((name) => transaction.objectStore(name).clear()), transaction.done]);
  // Giving up an attempt to sign in again does not undo an eviction.
  if (device.session?.isConfirmed !== false || !findTrace()) {
    localStorage.clear();
    eraseTrace();
  }
  publish("deviceChanged", null);
}

/** Ends this browser's notifications, before it signs out. A failure must not keep the user signed in. */
async function endWebPush(): Promise<void> {
  await import("../web-push/control.ts").then(({ turnOff }) => turnOff()).catch(console.warn);
}

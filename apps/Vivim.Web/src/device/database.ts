// What the app keeps in IndexedDB.
import type { NewIdentity } from "@vivim/client/internal/keys/registration.ts";
import { toHex } from "@vivim/client/internal/protocol/encoding.ts";
import type { Key } from "@vivim/client/internal/protocol/signing.ts";
import { BrowserStorage } from "@vivim/client/internal/storage/browser.ts";
import type { Entry } from "@vivim/client/internal/transactions/entry.ts";
import { type DBSchema, type IDBPDatabase, openDB } from "idb";
import type { Watch } from "../keys/alarms.ts";

/** The account that this browser signs for. */
export type Session = {
  did: string;
  key: Key;
  /** It turns true once a proof has shown that the key signs for the DID. */
  isConfirmed: boolean;
  /** A recovery code that 0.2.0 has kept, until the user has shown that they have a copy. */
  uncheckedCode?: string;
};

/** An account that is not registered yet. */
export type Joining = NewIdentity & { key: Key; name: string };

/**
 * The key that is to replace the session's. `isSent` says that a node may have the operation. A new recovery code is
 * kept with its did:key, until it is in force.
 */
export type KeyChange = { key: Key; isSent: boolean; newCode?: { text: string; key: string } };

interface Schema extends DBSchema {
  genesis: { key: "current"; value: string };
  session: { key: "current" | "joining" | "key-change" | "watch"; value: Session | Joining | KeyChange | Watch };
  outbox: { key: number; value: Entry };
  /** The pictures of unsent drafts, by draft and CID. */
  pictures: { key: string; value: Blob };
}

/** Where the client library keeps its own databases. */
export const storage = new BrowserStorage({
  // A tab of a newer app takes a database over. Drafts and the outbox survive the reload.
  onOutdated: () => location.reload(),
});

/** Each key keeps its replica of drafts and bookmarks in a database of its own. */
export const getReplicaName = (publicKey: Uint8Array): string => `vivim-replica/${toHex(publicKey)}`;

/** Whether a database holds some key's messages or replica. */
export const isOfKey = (name: string): boolean => /^vivim-(messages|replica)\//.test(name);

let connection: Promise<IDBPDatabase<Schema>> | undefined;

/** Returns the tab's one connection. */
export function openDatabase(): Promise<IDBPDatabase<Schema>> {
  connection ??= openDB<Schema>("vivim", 1, {
    upgrade(database) {
      database.createObjectStore("genesis");
      database.createObjectStore("session");
      database.createObjectStore("outbox", { autoIncrement: true });
      database.createObjectStore("pictures");
    },
    // The site's data has been cleared.
    terminated: () => location.reload(),
  });
  return connection;
}

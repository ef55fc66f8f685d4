// What the app keeps in IndexedDB.
import { type DBSchema, type IDBPDatabase, openDB } from "idb";
import type { Watch } from "../keys/alarms.ts";
import type { Caption } from "../protocol/document.ts";
import { toHex } from "../protocol/encoding.ts";
import type { Key, signTransaction } from "../protocol/signing.ts";

/** The account that this browser signs for. */
export type Session = {
  did: string;
  key: Key;
  /** It turns true once a proof has shown that the key signs for the DID. */
  isConfirmed: boolean;
  /** The recovery code of a new account, until the user has shown that they have a copy. */
  uncheckedCode?: string;
};

/** An account that is not registered yet. `recoveryKey` is the did:key of its code. */
export type Joining = { did: string; key: Key; name: string; recoveryKey: string; recoveryCode: string };

/**
 * The key that is to replace the session's. `isSent` says that a node may have the operation. A new recovery code is
 * kept with its did:key, until it is in force.
 */
export type KeyChange = { key: Key; isSent: boolean; newCode?: { text: string; key: string } };

/** An attachment without `file` is one that an earlier revision has uploaded. */
export type Attachment = Caption & { cid: string; file?: Blob };

/** What a post or a profile says. */
export type Content = { text: string; language?: string; attachments: Attachment[] };

/** A signed transaction, with the document that it names. */
export type Signed = Awaited<ReturnType<typeof signTransaction>> & { document?: Uint8Array<ArrayBuffer> };

/** An action that waits in the outbox. */
export type Entry = {
  /** What the outbox shows. */
  summary: string;
  /** A TransactionBody with the sender and the action. Signing fills in the rest. */
  body: Uint8Array;
  content?: Content;
  /** It is stored before any node sees it, so that every attempt sends the same bytes. */
  signed?: Signed;
  /** Why the action was refused. The entry then waits for the user to retry or discard it. */
  failure?: string;
};

interface Schema extends DBSchema {
  genesis: { key: "current"; value: string };
  session: { key: "current" | "joining" | "key-change" | "watch"; value: Session | Joining | KeyChange | Watch };
  outbox: { key: number; value: Entry };
  /** The pictures of unsent drafts, by draft and CID. */
  pictures: { key: string; value: Blob };
}

/** Makes a transaction wait for the disk, so that a power loss cannot undo what the app has acted on. */
export const DURABLE = { durability: "strict" } as const;

/** Each key keeps its private messages in a database of its own. */
export const getMessagesName = (publicKey: Uint8Array): string => `vivim-messages/${toHex(publicKey)}`;

/** Each key also keeps its replica of drafts and bookmarks apart. */
export const getReplicaName = (publicKey: Uint8Array): string => `vivim-replica/${toHex(publicKey)}`;

/** Whether a database holds some key's messages or replica. */
export const isOfKey = (name: string): boolean => /^vivim-(messages|replica)\//.test(name);

/** The verified checkpoints of a mined chain hold only for its genesis. */
export const getCheckpointsName = (genesisHash: string): string => `vivim-checkpoints/${genesisHash}`;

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

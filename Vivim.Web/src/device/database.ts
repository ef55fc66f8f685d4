// All that the page keeps. Nothing lies in a cookie or in localStorage.
import { type DBSchema, openDB } from "idb";
import type { Caption } from "../protocol/document.ts";
import type { Key, signTransaction } from "../protocol/signing.ts";

/** `isAdmitted` turns true once a proof has shown that the key signs for the DID. */
export type Session = { did: string; key: Key; isAdmitted: boolean };

export type Attachment = Caption & { file: Blob; cid: string };

/** An action that waits in the outbox. */
export type Entry = {
  /** What the outbox shows. */
  summary: string;
  /** A TransactionBody with the sender and the action. Signing fills in the rest. */
  body: Uint8Array;
  /** For a post or a profile. */
  draft?: { text: string; attachments: Attachment[] };
  /** It is durable before any node sees it, so that every attempt sends the same bytes. */
  signed?: Awaited<ReturnType<typeof signTransaction>> & { document?: Uint8Array<ArrayBuffer> };
  /** Why the entry waits for the person. */
  failure?: string;
};

interface Schema extends DBSchema {
  genesis: { key: "only"; value: string };
  session: { key: "only"; value: Session };
  switches: { key: "shortcuts"; value: boolean };
  outbox: { key: number; value: Entry };
  copies: { key: string; value: { value: unknown; atMs: number }; indexes: { atMs: number } };
}

const open = () =>
  openDB<Schema>("vivim", 1, {
    upgrade(created) {
      for (const name of ["genesis", "session", "switches"] as const) created.createObjectStore(name);
      created.createObjectStore("outbox", { autoIncrement: true });
      created.createObjectStore("copies").createIndex("atMs", "atMs");
    },
    // The person has cleared the site's data, or the browser has.
    terminated: () => location.reload(),
  });

let opened: ReturnType<typeof open> | undefined;

export const database = () => (opened ??= open());

/** Waits for the disk. Without it, a power loss could take back what the page has acted on. */
export const DURABLY = { durability: "strict" } as const;

// What this device keeps of its private messages. Texts and keys lie here unencrypted, as in the command line's store.
import { fromBinary } from "@bufbuild/protobuf";
import type { DBSchema, IDBPDatabase, IDBPTransaction, StoreNames } from "idb";
import type { CircleMember, Roster } from "../gen/vivim/v1/circle_pb.js";
import { MessageEventSchema, type ReceivedEvent } from "../gen/vivim/v1/message_pb.js";
import type { AppendEntryRequest, ChatMessageOptions, MailboxStatus } from "../gen/vivim/v1/messaging_pb.js";
import type { Preference } from "../gen/vivim/v1/social_pb.js";
import { getMessagesName } from "../storage/names.ts";
import type { DeviceStorage } from "../storage/storage.ts";

/** An X25519 key pair that opens sealed boxes. A borrowed one is a recovery key's, and goes once the archive is open. */
export type Opener = { publicKey: Uint8Array; privateKey: CryptoKey; isBorrowed?: boolean };

/** An opener whose private key is encrypted, as PKCS #8, for a browser that cannot store an X25519 key. */
export type WrappedOpener = Omit<Opener, "privateKey"> & {
  wrappingKey: CryptoKey;
  iv: Uint8Array<ArrayBuffer>;
  wrapped: ArrayBuffer;
};

/** An opener whose private key is PKCS #8, for a storage that keeps no CryptoKey. */
export type EncodedOpener = Omit<Opener, "privateKey"> & { pkcs8: Uint8Array<ArrayBuffer> };

/** An opener in any of its stored forms. */
export type StoredOpener = Opener | WrappedOpener | EncodedOpener;

/** A key package with its private keys. */
export type PackageState = { encoded: Uint8Array; initKey: Uint8Array; leafKey: Uint8Array; createdMs: number };

/** This store's own secrets. `packages` has the newest first, and `publishedAt` names the operator that has that one. */
export type InstallationState = {
  seed: Uint8Array;
  createdMs: number;
  counter: bigint;
  packages: PackageState[];
  publishedAt: string;
  archiveKeys: Uint8Array[];
  hasNewKeys: boolean;
};

/** What this device does once its entry is in the log. */
export type Effects = {
  nextGroup?: Uint8Array;
  committer?: string;
  event?: ReceivedEvent;
  /** The ids of the events and of the markers that it archives, and of the events that it sends again. */
  archived?: string[];
  markers?: string[];
  resent?: string[];
  /** Set if it was encrypted to remembered keys, which the node must confirm. */
  condition?: KeysCondition;
};

/** The persons and the version of an answer of ListKeyPackages. */
export type KeysCondition = { persons: string[]; version: Uint8Array };

/** An entry that may have left, and has not come back in the log. */
export type PendingEntry = Effects & {
  request: AppendEntryRequest;
  /** Set once the home has acknowledged it. */
  sequence?: bigint;
  stamp?: Uint8Array;
  /** The rest of its batch. A batch is never acknowledged: its events stay in the outbox until the log shows them. */
  following?: PendingEntry[];
  /** The home has answered that it has the entry's batch. */
  isBatchAccepted?: boolean;
};

/** The key with which this installation writes to its friends or its archive, and who may have it. */
export type Audience = {
  key: Uint8Array;
  installation: Uint8Array;
  createdMs: number;
  holders: Map<string, { person: string; chainKey: string; isConfirmed: boolean }>;
};

/** A circle as this device knows it. libraries/Vivim.Devices/protos explains the same fields. */
export type CircleState = {
  id: string;
  conversation: string;
  status: MailboxStatus;
  roster?: Roster;
  cursor: bigint;
  epoch: bigint;
  group?: Uint8Array;
  needsRestart: boolean;
  committer?: string;
  counters: Map<string, bigint>;
  pending?: PendingEntry;
  keys: Uint8Array[];
  audience?: Audience;
  hasLockedEntries: boolean;
  retryAtMs: number;
  leafMs?: number;
  hasUsedLeaf?: boolean;
  invited?: bigint;
  backlog?: { after: bigint; before: bigint }[];
  notices?: NoticeState;
  grantedKeys?: Map<string, Uint8Array>;
  journalSince?: bigint;
  isRewound?: boolean;
  rereadThrough?: bigint;
  lastShared?: Uint8Array;
  lostBranches?: { roster: Roster; shared?: Uint8Array; basis?: Roster }[];
  merge?: MergePlan;
  isLeaving?: boolean;
  away?: { sinceMs: number; untilMs: number };
  successor?: string;
  succession?: { created: bigint; isTrusted: boolean; vouched: string[]; isFollowed: boolean };
  isShutOut?: boolean;
  anchor?: bigint;
  hasCarriers?: boolean;
};

/** What the home's roster lacks of the lost branches. `maySign` says that the user is an admin in those. */
export type MergePlan = {
  excluded: string[];
  wanted: CircleMember[];
  maySign: boolean;
  /** The home's branch has made the user the owner, and a lost one would undo that. */
  isDisputed: boolean;
};

/** A signed entry with its first sequence. Each optional field puts it into the index of that name. */
export type JournalRow = {
  id: string;
  circle: string;
  conversation: string;
  sequence: bigint;
  stamp: Uint8Array;
  entry: { body: Uint8Array; signature: Uint8Array; payload: Uint8Array };
  lasting?: [circle: string, order: number];
  missing?: [circle: string, order: number];
  age?: number;
  expiry?: number;
};

/** Names an entry by its circle and its first sequence. */
export type EntryKey = [circle: string, order: number];

/** An entry that holds what is deleted. Without `sender`, it is known to be the user's own. */
export type Withdrawal = { circle: string; sequence: bigint; sender?: string };

/** A message's file that the user's operator should keep. */
export type AttachmentRow = {
  message: string;
  cid: string;
  conversation: string;
  sequence: bigint;
  attempts: number;
  /** When to pin it, in milliseconds. */
  due?: number;
  /** The CID again, once the message is gone. */
  released?: string;
};

/** What this device has told one person: the receipts of its last such notice, and one day's use. */
export type NoticeState = {
  receipts: Uint8Array;
  receiptsSequence: bigint;
  day: number;
  requests: number;
  resentBytes: number;
};

/** Names an entry in a way that its sender's and its readers' devices share. */
export type Slot = { conversation: string; sender: string; sequence: bigint };

/** An entry that this device could not read. */
export type Gap = {
  /** Of its placeholder among the events. */
  id: string;
  slot: Slot;
  slotKey: [sender: string, conversation: string, order: number];
  /** The did:key that has signed the entry. */
  key: string;
  isByAgent: boolean;
  expires: boolean;
  /** How often the device has asked for it. */
  attempts: number;
  /** When it asks next, if it does. */
  dueMs?: number;
};

/** Somebody's request for an entry of the user. `key` gets the answer, and `conversation` is as this device names it. */
export type ResendRequest = { person: string; key: string; conversation: string; sequence: bigint; receivedMs: number };

/** A key that a proof has shown for a person. */
export type KnownKey = {
  isAgent: boolean;
  /** The block time of the latest proof that lacked it. */
  revokedMs?: number;
  /** As `revokedMs`, but a height, or 0. Only a store of 0.2.0 or earlier has it. */
  revokedHeight?: bigint;
  /** It is a signing key whose arrival the conversations already show. */
  isAnnounced?: boolean;
};

/** What this device has put into the archive on one day. */
export type ArchiveUsage = { day: number; bytesBySender: Map<string, number>; isFull: boolean };

/**
 * How far an event has come. It goes back only when an archive is lost. An archived event may also be one that does not
 * belong there.
 */
export const Stage = { outbox: 0, delivered: 1, archived: 2 } as const;

/** A value of `Stage`. */
export type Stage = (typeof Stage)[keyof typeof Stage];

/** A stored event. Each optional field puts it into the index of that name. */
export type EventRow = {
  record: ReceivedEvent;
  stage: Stage;
  message?: [conversation: string, order: number];
  change?: [conversation: string, order: number];
  post?: number;
  target?: string;
  thread?: string;
  open?: [stage: Stage, order: number];
  expiry?: number;
};

/** A message that shows before its log is read up to it, with the changes that follow it there. */
export type PreviewRow = EventRow & { changes: EventRow[] };

/** This reader's translation of one text of a message. */
export type Translation = { language: string; source: string; text: string | undefined };

/** What the user has chosen or seen in a conversation. Each `Order` is the sequence of a message. */
export type ConversationState = {
  /** How far the user has read, on any device. */
  readOrder?: number;
  /** How far they have read in this device. */
  seenOrder?: number;
  /** The ids of the unread messages that have arrived below `seenOrder`. */
  late?: string[];
  /** How far the archive was filled before this device existed. It stands in for a missing `readOrder`. */
  historyOrder?: number;
  /** The chat is archived until a later message comes. */
  archivedOrder?: number;
  /** The messages so far are erased, and are not stored again. */
  deletedOrder?: number;
  /** After how many seconds the user's new messages expire. */
  timerS?: number;
  language?: string;
  summary?: { text: string; note: string };
};

/** The single records, by name. */
export type Records = {
  installation: InstallationState;
  openers: StoredOpener[];
  options: ChatMessageOptions;
  archiveUsage: ArchiveUsage;
  /** When this device has last read all logs, to within a day. */
  syncedMs: number;
  /** An absence that has outlasted the operator's memory, until the user dismisses it. */
  absence: { awayDays: number; keptDays: number };
  /** When this device has last stored a call or one of its signals. */
  callSeenMs: number;
  /** The accepted contacts at the time of a loss, until the operator shows that it knows of them. */
  contactsToConfirm: string[];
  /** What the operator has lost, in sentences that stay until the user dismisses them. */
  lossWarnings: string[];
  /** The user's blocks and other preferences, and their removals, each with the time of its change. */
  preferences: Preference[];
  /** Events up to this sequence may have to be archived again, and do not wait for a sender's daily limit. */
  refillThrough: bigint;
  /** The ids of the messages whose notifications are read. A mark by time would swallow one that arrives late. */
  readNotifications: string[];
  /** The CIDs of the user's own files whose message is cancelled, deleted or expired, until the node has unpinned them. */
  unpins: string[];
  /** The newest messages of long logs. It is there, if only empty, until this device has caught up. */
  preview: PreviewRow[];
};

interface Schema extends DBSchema {
  records: { key: keyof Records; value: Records[keyof Records] };
  circles: { key: string; value: CircleState };
  persons: { key: string; value: Map<string, KnownKey> };
  events: {
    key: string;
    value: EventRow;
    indexes: {
      message: [string, number];
      change: [string, number];
      post: number;
      target: string;
      thread: string;
      open: [number, number];
      expiry: number;
    };
  };
  translations: { key: string; value: Translation };
  conversations: { key: string; value: ConversationState };
  gaps: { key: string; value: Gap; indexes: { slot: Gap["slotKey"]; due: number } };
  /** Who has confirmed a message, by the prefix of its id. */
  receipts: { key: string; value: string[] };
  owed: { key: string; value: { id: string; conversation: string; sender: string } };
  failures: { key: string; value: string };
  /** By the person who asks. */
  requests: { key: string; value: ResendRequest[] };
  journal: {
    key: string;
    value: JournalRow;
    indexes: { circle: string; lasting: [string, number]; missing: [string, number]; age: number; expiry: number };
  };
  lineage: { key: string; value: { conversation: string; newest: string }; indexes: { newest: string } };
  attachments: {
    key: [message: string, cid: string];
    value: AttachmentRow;
    indexes: { cid: string; due: number; released: string };
  };
  /** The messages that a program has yet to handle. */
  inbox: { key: string; value: { id: string; order: number }; indexes: { order: number } };
  withdrawals: { key: EntryKey; value: Withdrawal };
  /** Which of the user's segments and resends hold which event. */
  carriers: { key: [event: string, ...entry: EntryKey]; value: { entry: EntryKey }; indexes: { entry: EntryKey } };
  /** The encrypted files of the messages in the outbox. */
  uploads: { key: [cid: string, part: number]; value: Uint8Array<ArrayBuffer> };
  /** The receipts that the archive lacks. */
  unarchivedReceipts: { key: [person: string, prefix: string]; value: true };
}

/** The names of all stores. */
export const STORES = [
  "records",
  "circles",
  "persons",
  "events",
  "translations",
  "conversations",
  "gaps",
  "receipts",
  "owed",
  "failures",
  "requests",
  "journal",
  "lineage",
  "attachments",
  "inbox",
  "withdrawals",
  "carriers",
  "uploads",
  "unarchivedReceipts",
] as const;

/** The version of the database. Opening a later one closes it in the tabs of an earlier app. */
export const VERSION = 8;

/** A connection. */
export type Database = IDBPDatabase<Schema>;

/** A transaction that may write to every store. */
export type Transaction = IDBPTransaction<Schema, typeof STORES, "readwrite">;

/** A change may await only its transaction, which would otherwise end early. */
export type Change = (transaction: Transaction) => Promise<unknown>;

/** A transaction that may read every store. */
export type Reading = IDBPTransaction<Schema, typeof STORES> | Transaction;

type Upgrade = IDBPTransaction<Schema, StoreNames<Schema>[], "versionchange">;

/** Opens the database of a key. */
export function openMessages(storage: DeviceStorage, publicKey: Uint8Array): Promise<Database> {
  return storage.open<Schema>(getMessagesName(publicKey), VERSION, (opened, oldVersion, transaction) => {
    if (oldVersion < 1) createFirstStores(opened);
    if (oldVersion < 2) createDeliveryStores(opened, transaction);
    if (oldVersion < 3) createHealingStores(opened);
    if (oldVersion < 4) transaction.objectStore("events").createIndex("thread", "thread");
    // Version 5 changes no data. It shuts out the tabs that would take a pending batch for its first entry.
    if (oldVersion < 6) opened.createObjectStore("inbox", { keyPath: "id" }).createIndex("order", "order");
    if (oldVersion < 7) createWithdrawalStores(opened);
    if (oldVersion < 8) for (const name of ["uploads", "unarchivedReceipts"] as const) opened.createObjectStore(name);
    // Opening reports the failure, and the earlier version stays whole.
    migrate(transaction, oldVersion).catch(() => transaction.error ?? transaction.abort());
  });
}

function createFirstStores(database: Database): void {
  database.createObjectStore("records");
  database.createObjectStore("circles", { keyPath: "id" });
  database.createObjectStore("persons");
  database.createObjectStore("translations");
  database.createObjectStore("conversations");
  const events = database.createObjectStore("events", { keyPath: "record.id" });
  for (const index of ["message", "post", "target", "open", "expiry"] as const) events.createIndex(index, index);
}

function createDeliveryStores(database: Database, transaction: Upgrade): void {
  const gaps = database.createObjectStore("gaps", { keyPath: "id" });
  gaps.createIndex("slot", "slotKey");
  gaps.createIndex("due", "dueMs");
  database.createObjectStore("receipts");
  database.createObjectStore("owed", { keyPath: "id" });
  database.createObjectStore("failures");
  database.createObjectStore("requests");
  transaction.objectStore("events").createIndex("change", "change");
}

function createHealingStores(database: Database): void {
  const journal = database.createObjectStore("journal", { keyPath: "id" });
  for (const index of ["circle", "lasting", "missing", "age", "expiry"] as const) journal.createIndex(index, index);
  database.createObjectStore("lineage", { keyPath: "conversation" }).createIndex("newest", "newest");
  const attachments = database.createObjectStore("attachments", { keyPath: ["message", "cid"] });
  for (const index of ["cid", "due", "released"] as const) attachments.createIndex(index, index);
}

function createWithdrawalStores(database: Database): void {
  database.createObjectStore("withdrawals");
  database.createObjectStore("carriers").createIndex("entry", "entry");
}

async function migrate(transaction: Upgrade, oldVersion: number): Promise<void> {
  if (oldVersion < 2) await migrateFromFirst(transaction);
  if (oldVersion < 3) await migrateFromSecond(transaction);
  if (oldVersion < 4) await migrateFromThird(transaction);
  if (oldVersion < 8) await markReceiptsUnarchived(transaction as unknown as Transaction);
}

async function migrateFromFirst(transaction: Upgrade): Promise<void> {
  const events = transaction.objectStore("events");
  for (const row of await events.index("target").getAll()) {
    await events.put({ ...row, change: [row.record.conversation, Number(row.record.sequence)] });
  }
}

/** A roster is stored as an object, so it does not get new fields' defaults by itself. */
async function migrateFromSecond(transaction: Upgrade): Promise<void> {
  const circles = transaction.objectStore("circles");
  for (const { roster, ...state } of await circles.getAll()) {
    if (roster) await circles.put({ ...state, roster: { ...roster, name: "", nameSequence: 0n, predecessors: [] } });
  }
}

async function migrateFromThird(transaction: Upgrade): Promise<void> {
  for await (const cursor of transaction.objectStore("events")) {
    const { action } = fromBinary(MessageEventSchema, cursor.value.record.event);
    const thread = action.case === "message" && action.value.threadId;
    if (thread) await cursor.update({ ...cursor.value, thread });
  }
}

/** Takes all receipts for missing from the archive until it shows them. */
export async function markReceiptsUnarchived(transaction: Transaction): Promise<void> {
  const unarchived = transaction.objectStore("unarchivedReceipts");
  for await (const { key: prefix, value: persons } of transaction.objectStore("receipts")) {
    await Promise.all(persons.map((person) => unarchived.put(true, [person, prefix])));
  }
}

/** Reads a single record. */
export async function readRecord<K extends keyof Records>(
  database: Database,
  name: K,
): Promise<Records[K] | undefined> {
  return (await database.get("records", name)) as Records[K] | undefined;
}

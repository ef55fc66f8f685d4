// One key's end of private messages: docs/spec/messages.md. It mirrors Vivim.Devices, so change both.
import { Content } from "../gen/vivim/v1/content_pb.js";
import { type Client, createClient } from "@connectrpc/connect";
import { Identity } from "../gen/vivim/v1/identity_pb.js";
import { Messaging } from "../gen/vivim/v1/messaging_pb.js";
import { People } from "../gen/vivim/v1/people_pb.js";
import { Social } from "../gen/vivim/v1/social_pb.js";
import type { NodeClock } from "../node/clock.ts";
import type { Endpoint } from "../node/endpoint.ts";
import type { Prover } from "../node/prover.ts";
import type { ContentClient, UploadProgress } from "../node/upload.ts";
import type { Key } from "../protocol/signing.ts";
import { type DeviceStorage, DURABLE } from "../storage/storage.ts";
import type { Action } from "../transactions/entry.ts";
import { type Change, type Database, openMessages, STORES } from "./database.ts";

/** An entry of a circle's log that a device has skipped. `problem` never quotes a message. */
export type RefusedEntry = { circle: string; sequence: bigint; problem: string };

/** What a device tells the program that runs it. */
export type DeviceEvents = {
  /** The stored messages have changed. */
  messagesChanged: null;
  /** Why the device has refused entries, and what it could not do. */
  messageWarnings: string[];
  entryRefused: RefusedEntry;
  /** An event has stayed in the outbox, after a failure that may pass. */
  sendingDelayed: null;
  /** The person's blocks or other preferences have changed. */
  preferencesChanged: null;
  uploadProgress: UploadProgress;
};

/** The program that runs a device. */
export type DeviceHost = {
  publish<K extends keyof DeviceEvents>(kind: K, detail: DeviceEvents[K]): void;
  /** Sends the action that names the mailbox's operator. Unless it is a move, one that is under way suffices. */
  claimMailbox(action: Action, isMove: boolean): Promise<void>;
};

/** What a device is made of. */
export type DeviceOptions = {
  did: string;
  /** The signing key of `did`, or that of one of its devices. */
  key: Key;
  prover: Prover;
  storage: DeviceStorage;
  host: DeviceHost;
  /** From when on, by the node's clock, messages go into an inbox too. An app has none. */
  inboxSinceMs?: number;
};

/** What every operation on a key's messages needs. Several can run in one process. */
export class MessageDevice {
  readonly did: string;
  readonly key: Key;
  readonly chainId: string;
  readonly prover: Prover;
  readonly endpoint: Endpoint;
  readonly clock: NodeClock;
  readonly storage: DeviceStorage;
  readonly host: DeviceHost;
  readonly inboxSinceMs: number | undefined;
  readonly content: ContentClient;
  readonly identities: Client<typeof Identity>;
  readonly messaging: Client<typeof Messaging>;
  readonly people: Client<typeof People>;
  readonly social: Client<typeof Social>;
  /** Names this instance. Each commits before its first message, so a restored store never repeats a key. */
  readonly opening: string = crypto.randomUUID();
  /** Whether this instance has tried to name the mailbox's operator. */
  hasClaimed = false;
  /** When this instance has last published the key package. Each tab has its own, so none makes another publish. */
  shownUseMs = 0;
  /** The CIDs of the waiting files that the node has confirmed to an attempt that is still under way. */
  readonly uploaded = new Set<string>();
  /** Ends when the last event is in the outbox, which keeps them in the order of the calls. */
  lastEnqueued: Promise<unknown> = Promise.resolve();
  #database: Promise<Database> | undefined;

  constructor({ did, key, prover, storage, host, inboxSinceMs }: DeviceOptions) {
    const { endpoint } = prover;
    const transport = endpoint.createTransport(() => this.issueToken());
    this.did = did;
    this.key = key;
    this.chainId = prover.genesis.chainId;
    this.prover = prover;
    this.endpoint = endpoint;
    this.clock = endpoint.clock;
    this.storage = storage;
    this.host = host;
    this.inboxSinceMs = inboxSinceMs;
    this.content = createClient(Content, transport);
    this.identities = createClient(Identity, endpoint.anonymous);
    this.messaging = createClient(Messaging, transport);
    this.people = createClient(People, transport);
    this.social = createClient(Social, transport);
  }

  /** Signs a caller token for the node. */
  issueToken(): Promise<string> {
    return this.endpoint.issueToken(this.key, this.chainId);
  }

  /** Returns this instance's one connection. */
  getDatabase(): Promise<Database> {
    this.#database ??= openMessages(this.storage, this.key.publicKey);
    return this.#database;
  }

  /** Makes all changes durable, or none. */
  async commit(...changes: Change[]): Promise<void> {
    if (changes.length === 0) return;
    const transaction = (await this.getDatabase()).transaction(STORES, "readwrite", DURABLE);
    // The failure of a change is the one to report.
    transaction.done.catch(() => undefined);
    try {
      for (const change of changes) await change(transaction);
    } catch (error) {
      if (!transaction.error) transaction.abort();
      throw error;
    }
    await transaction.done;
  }
}

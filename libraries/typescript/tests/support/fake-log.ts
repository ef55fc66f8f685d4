// A node that serves logs, and the devices that write them.
import { mock } from "node:test";
import { create, fromBinary, type MessageInitShape } from "@bufbuild/protobuf";
import { ed25519 } from "@noble/curves/ed25519.js";
import {
  type CircleKind,
  CircleTermsSchema,
  EntryBodySchema,
  EntryPayloadSchema,
  type LoggedEntry,
  LoggedEntrySchema,
  type SignedEntry,
} from "../../src/gen/vivim/v1/circle_pb.js";
import {
  GetMailboxResponseSchema,
  MailboxStatus,
  ReadEntriesResponseSchema,
} from "../../src/gen/vivim/v1/messaging_pb.js";
import { randomBytes } from "../../src/messages/bytes.ts";
import { beginsEpoch, deriveCircleId, isNamed, SALT_BYTES, signEntry } from "../../src/messages/circles/entry.ts";
import { ChainKeys } from "../../src/messages/keys/chain-keys.ts";
import { Refusal } from "../../src/node/errors.ts";
import { didKey } from "../../src/protocol/did.ts";
import { fromHex } from "../../src/protocol/encoding.ts";
import { actAs, device, type Signer } from "./device.ts";

/** The entries of a page. */
export const PAGE_ENTRIES = 120;

/** The node's operator. */
export const HOME = didKey(randomBytes(32));

const logs: FakeLog[] = [];

/** A circle of the user's mailbox, to which one installation writes. */
export class FakeLog {
  readonly id: string;
  readonly kind: CircleKind;
  readonly writer: Signer;
  readonly seed = randomBytes(32);
  readonly installation = ed25519.getPublicKey(this.seed);
  readonly entries: LoggedEntry[] = [];
  epoch = 0n;

  private constructor(id: string, kind: CircleKind, writer: Signer) {
    this.id = id;
    this.kind = kind;
    this.writer = writer;
  }

  static async create(kind: CircleKind, writer: Signer, peer = ""): Promise<FakeLog> {
    const named = isNamed(kind) ? { name: "Lunch", salt: randomBytes(SALT_BYTES) } : {};
    const terms = create(CircleTermsSchema, { kind, home: HOME, peer, ...named });
    const log = new FakeLog(deriveCircleId(terms, writer.did), kind, writer);
    await log.append({ case: "create", value: terms });
    logs.push(log);
    return log;
  }

  get head(): bigint {
    return this.entries.at(-1)?.sequence ?? 0n;
  }

  /** Runs a step that signs with the writer's key. */
  async asWriter<T>(step: () => Promise<T>): Promise<T> {
    const user = { ...device };
    actAs(this.writer);
    return step().finally(() => actAs(user));
  }

  async append(
    content: MessageInitShape<typeof EntryBodySchema>["content"],
    payload?: MessageInitShape<typeof EntryPayloadSchema>,
  ): Promise<LoggedEntry> {
    const body = create(EntryBodySchema, {
      circle: this.id,
      sender: this.writer.did,
      key: didKey(this.writer.key.publicKey),
      installation: this.installation,
      counter: BigInt(this.entries.length + 1),
      rosterHash: this.entries.length > 0 ? fromHex(this.id) : undefined,
      content,
    });
    return this.add(await this.asWriter(() => signEntry(device, body, payload && create(EntryPayloadSchema, payload))));
  }

  /** Takes an entry without checking it. */
  add(entry: SignedEntry): LoggedEntry {
    const logged = create(LoggedEntrySchema, { sequence: (this.head || BigInt(Date.now()) * 1_000n) + 1n, entry });
    this.entries.push(logged);
    if (beginsEpoch(fromBinary(EntryBodySchema, entry.body))) this.epoch = logged.sequence;
    return logged;
  }
}

/** Answers the calls of a synchronisation that only reads. The chain vouches for every key. */
export function serveLogs(): void {
  mock.method(ChainKeys.prototype, "loadMissing", async () => undefined);
  mock.method(ChainKeys.prototype, "verify", async () => ({ isAgent: false, isFormer: false }));
  mock.method(device.messaging, "publishKeyPackage", async () => undefined);
  mock.method(device.messaging, "listKeyPackages", () =>
    Promise.reject(new Refusal("MALFORMED", "the node takes no writes")),
  );
  mock.method(device.messaging, "getMailbox", async () => {
    const items = logs.map(({ id, kind, head }) => ({ circle: id, kind, head, status: MailboxStatus.REQUEST }));
    return create(GetMailboxResponseSchema, { items });
  });
  mock.method(device.messaging, "readEntries", async ({ circle, after }: { circle: string; after: bigint }) => {
    const log = logs.find(({ id }) => id === circle);
    if (!log) throw new Refusal("MALFORMED", "the node has no such log");
    const entries = log.entries.filter(({ sequence }) => sequence > after).slice(0, PAGE_ENTRIES);
    const next = entries.at(-1)?.sequence ?? after;
    const rosterHash = isNamed(log.kind) ? fromHex(log.id) : undefined;
    return create(ReadEntriesResponseSchema, { entries, next, hasMore: next < log.head, epoch: log.epoch, rosterHash });
  });
}

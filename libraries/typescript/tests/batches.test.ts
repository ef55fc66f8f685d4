// Waiting messages leave, and several in a batch: docs/spec/messages.md#the-outbox.
import { deepEqual, equal, ok, rejects } from "node:assert/strict";
import { once } from "node:events";
import { beforeEach, mock, test } from "node:test";
import { create, fromBinary } from "@bufbuild/protobuf";
import { Code, ConnectError } from "@connectrpc/connect";
import { ErrorInfoSchema } from "../src/gen/google/rpc/error_details_pb.js";
import { CircleKind, EntryBodySchema, EntryPayloadSchema, type SignedEntry } from "../src/gen/vivim/v1/circle_pb.js";
import { MessageEventSchema } from "../src/gen/vivim/v1/message_pb.js";
import {
  type AppendEntryRequest,
  GetMailboxResponseSchema,
  ReadEntriesResponseSchema,
} from "../src/gen/vivim/v1/messaging_pb.js";
import { randomBytes } from "../src/messages/bytes.ts";
import { enqueueEvent, flush, tryWithdraw } from "../src/messages/circles/outbox.ts";
import { Session } from "../src/messages/circles/session.ts";
import * as mls from "../src/messages/crypto/mls.ts";
import type { Group } from "../src/messages/crypto/mls.ts";
import { issueCredential } from "../src/messages/crypto/signatures.ts";
import { openMessages, readRecord, STORES } from "../src/messages/database.ts";
import { ofCircle } from "../src/messages/events/conversation.ts";
import { listOutbox } from "../src/messages/events/table.ts";
import { reasonOf } from "../src/messages/failures.ts";
import { followMailbox } from "../src/messages/follow.ts";
import { listMessages } from "../src/messages/history.ts";
import { ChainKeys } from "../src/messages/keys/chain-keys.ts";
import { sendMessage } from "../src/messages/operations.ts";
import { didKey } from "../src/protocol/did.ts";
import { toHex } from "../src/protocol/encoding.ts";
import { keyFromSeed } from "../src/protocol/signing.ts";
import { getMessagesName } from "../src/storage/names.ts";
import { actAs, device, prepareStorage } from "./support/device.ts";
import { FakeLog, HOME, serveLogs } from "./support/fake-log.ts";
import { createPerson, say } from "./support/messages.ts";

type Log = Awaited<ReturnType<typeof FakeLog.create>>;

const count = (last: number) => Array.from({ length: last }, (_, i) => `${i + 1}`);
const TEXTS = count(5);

const keys = new Map<string, string>();
const packages = new Map<string, Uint8Array>();
const user = await signIn();

/** The log of the running test. */
let log: Log;
/** The size of each batch that the node was offered. */
let batches: number[];
/** Stands between the device and a home that takes batches. */
let onBatch: (append: () => bigint) => bigint | Promise<bigint>;
let warnings: string[];

actAs(user);
serveLogs();
mock.method(Session.prototype, "listBlocked", async () => new Set());
mock.method(ChainKeys.prototype, "load", async () => undefined);
mock.method(ChainKeys.prototype, "get", (person: string) => {
  const key = keys.get(person);
  return { signingKey: key, keys: new Map([[key, { isAgent: false }]]), unproven: new Set(), height: 1n };
});
mock.method(device.messaging, "listKeyPackages", async ({ persons }: { persons: string[] }) => ({
  persons: persons.map((person) => ({ keyPackages: [packages.get(person)].filter(Boolean), isUnknown: false })),
  version: new Uint8Array(),
}));
mock.method(device.messaging, "publishKeyPackage", async ({ keyPackage }: { keyPackage: Uint8Array }) =>
  packages.set(user.did, keyPackage),
);
mock.method(device.messaging, "appendEntry", async ({ entry }: AppendEntryRequest) => ({
  sequence: appendAtHome(entry ? [entry] : []),
}));
mock.method(device.messaging, "appendEntries", async ({ entries }: { entries: SignedEntry[] }) => {
  batches.push(entries.length);
  return { sequence: await onBatch(() => appendAtHome(entries)) };
});
const database = await device.getDatabase();

beforeEach(() => {
  batches = [];
  warnings = [];
  onBatch = (append) => append();
});

async function signIn() {
  const session = { did: createPerson(), key: await keyFromSeed(randomBytes(32)) };
  keys.set(session.did, didKey(session.key.publicKey));
  return session;
}

function refuse(code: Code, reason?: string): never {
  const details = reason ? [{ desc: ErrorInfoSchema, value: { reason } }] : [];
  throw new ConnectError(reason ?? "no answer", code, undefined, details);
}

/** Takes all entries or none. The end of the log may be repeated. */
function appendAtHome(entries: SignedEntry[]): bigint {
  const find = ({ body }: SignedEntry) => log.entries.find(({ entry }) => entry && toHex(entry.body) === toHex(body));
  const known = entries.map(find);
  if (known[0]) return known.at(-1)?.sequence ?? refuse(Code.AlreadyExists, "ENTRY_REPLAYED");
  for (const { content } of entries.map(({ body }) => fromBinary(EntryBodySchema, body))) {
    if (content.case === "packet" && content.value.epoch !== log.epoch) refuse(Code.Aborted, "CIRCLE_CONFLICT");
  }
  for (const entry of entries) log.add(entry);
  return log.head;
}

/** One operation, which knows only what earlier ones have stored. */
async function send(conversation: string, home = HOME): Promise<void> {
  const session = await Session.begin(device);
  Object.assign(session, { home });
  await flush(session, conversation).finally(() => warnings.push(...session.warnings));
  await session.staging.commit();
}

async function enqueue(conversation: string, texts: string[]): Promise<string[]> {
  const ids: string[] = [];
  for (const text of texts) ids.push((await enqueueEvent(device, conversation, { action: say(text) })).id);
  return ids;
}

/** A direct conversation in which some messages wait. */
async function writeOffline(texts = TEXTS) {
  const peer = await signIn();
  log = await FakeLog.create(CircleKind.DIRECT, peer, user.did);
  const own = await mls.createPackage(await log.asWriter(() => issueCredential(device, log.installation)), log.seed);
  packages.set(peer.did, own.encoded);
  const ids = await enqueue(peer.did, texts);
  let group: Group | undefined;
  let cursor = 0;
  const seen: string[] = [];

  /** Returns what the peer has decrypted. An asterisk marks a message with a commit. */
  async function read(): Promise<string[]> {
    for (const { entry } of log.entries.slice(cursor)) {
      ok(entry);
      const { content, sender } = fromBinary(EntryBodySchema, entry.body);
      if (content.case !== "packet" || sender === peer.did) continue;
      const { welcome, commit } = content.value;
      if (welcome.length > 0) group = await mls.join(welcome, [own], log.seed);
      else if (group && commit.length > 0) group = (await mls.processCommit(group, commit)).next;
      ok(group);
      const { next, data } = await mls.decrypt(group, fromBinary(EntryPayloadSchema, entry.payload).privateMessage);
      group = next;
      const { action } = fromBinary(MessageEventSchema, data);
      ok(action.case === "message");
      seen.push(`${action.value.content?.text}${welcome.length + commit.length > 0 ? "*" : ""}`);
    }
    cursor = log.entries.length;
    return seen;
  }

  async function commitAsPeer(): Promise<void> {
    await read();
    ok(group);
    const { next, commit } = await mls.commit(group, [], []);
    group = next;
    await log.append({ case: "packet", value: { epoch: log.epoch, recipient: user.did, commit } });
  }

  return { peer: peer.did, ids, read, commitAsPeer };
}

async function expectSent(conversation: string, texts = TEXTS): Promise<void> {
  const messages = (await listMessages(device, conversation, 1_000)).filter(({ sender }) => sender === user.did);
  deepEqual(messages.map(({ content }) => content.text).slice(-texts.length), texts);
  deepEqual(await listOutbox(database), []);
  equal((await database.get("circles", log.id))?.pending, undefined);
  deepEqual(warnings, []);
}

test("the first message goes alone, and the others in batches of 64", async () => {
  const texts = count(70);
  const { peer, read } = await writeOffline(texts);
  await send(peer);

  deepEqual(batches, [64, 5]);
  deepEqual(await read(), ["1*", ...texts.slice(1)]);
  await expectSent(peer, texts);
});

test("a batch whose answer is lost arrives once, and cannot be withdrawn meanwhile", async () => {
  const { peer, ids, read } = await writeOffline();
  onBatch = (append) => {
    append();
    refuse(Code.Unavailable);
  };
  await rejects(send(peer), /no answer/);
  equal((await listOutbox(database)).length, 4);
  for (const id of ids) equal(await tryWithdraw(device, id), false);
  await send(peer);

  deepEqual(batches, [4]);
  deepEqual(await read(), ["1*", "2", "3", "4", "5"]);
  await expectSent(peer);
});

test("a batch that a commit has overtaken is encrypted anew, in order", async () => {
  const { peer, read, commitAsPeer } = await writeOffline();
  onBatch = async (append) => {
    await commitAsPeer();
    return append();
  };
  await send(peer);

  deepEqual(batches, [4]);
  deepEqual(await read(), ["1*", "2*", "3", "4", "5"]);
  await expectSent(peer);
});

test("a batch whose tab closes before it leaves is sent as it was stored, ahead of later messages", async () => {
  const { peer, read } = await writeOffline();
  onBatch = () => Promise.reject(new Error("closed"));
  await rejects(send(peer), /closed/);
  const stored = (await database.get("circles", log.id))?.pending?.following?.at(-1)?.request.entry;
  onBatch = (append) => append();
  await enqueue(peer, ["6"]);
  await send(peer);

  deepEqual(log.entries.at(-2)?.entry, stored);
  deepEqual(await read(), ["1*", "2", "3", "4", "5", "6"]);
  await expectSent(peer, count(6));
});

test("a tab that closes when it has read half of its batch leaves the rest to the next", async (context) => {
  const { peer, read } = await writeOffline();
  onBatch = (append) => {
    const after = log.head;
    const sequence = append();
    context.mock.method(device.messaging, "readEntries", async (request: { after: bigint }) => {
      if (request.after > after) throw new Error("closed");
      const entries = log.entries.slice(-4, -2);
      return create(ReadEntriesResponseSchema, { entries, next: after + 2n, hasMore: true, epoch: log.epoch });
    });
    return sequence;
  };
  await rejects(send(peer), /closed/);
  context.mock.restoreAll();
  equal((await listOutbox(database)).length, 2);
  const { seed } = (await readRecord(database, "installation")) ?? {};
  await send(peer);

  deepEqual(batches, [4]);
  deepEqual(await read(), ["1*", "2", "3", "4", "5"]);
  deepEqual((await readRecord(database, "installation"))?.seed, seed);
  await expectSent(peer);
});

test("a batch that the home acknowledges and loses stays in the outbox, and has not failed", async () => {
  const { peer, read } = await writeOffline();
  onBatch = () => log.head + 4n;
  await rejects(send(peer), (error) => reasonOf(error) === "ENTRY_LOST");
  equal((await database.getAllKeys("failures")).length, 0);
  onBatch = (append) => append();
  await send(peer);

  deepEqual(await read(), ["1*", "2*", "3", "4", "5"]);
  await expectSent(peer);
});

test("nothing is encrypted twice while another operator has yet to deliver the batch", async (context) => {
  const elsewhere = didKey(randomBytes(32));
  log = await FakeLog.create(CircleKind.PRIVATE, user);
  const conversation = ofCircle(log.id);
  await enqueue(conversation, TEXTS);
  context.mock.method(globalThis, "setTimeout", (callback: () => void) => setImmediate(callback));
  let deliver = () => 0n;
  onBatch = (append) => {
    deliver = append;
    return log.head + 4n;
  };
  await send(conversation, elsewhere);
  await enqueue(conversation, ["6"]);
  await rejects(send(conversation, elsewhere), (error) => reasonOf(error) === "HOME_UNREACHABLE");
  onBatch = () => refuse(Code.ResourceExhausted, "MESSAGE_QUOTA_EXCEEDED");
  await rejects(send(conversation, elsewhere), (error) => reasonOf(error) === "HOME_UNREACHABLE");
  deepEqual(batches, [4, 4, 4]);
  deliver();
  await send(conversation, elsewhere);

  equal(log.entries.filter(({ entry }) => entry?.payload.length).length, 6);
  await expectSent(conversation, count(6));
});

test("a store from before batches opens with its pending entry", async () => {
  const publicKey = randomBytes(32);
  const state = { id: "circle", pending: { request: { home: HOME }, sequence: 7n } };
  const openStorage = prepareStorage();
  const storage = await openStorage();
  const earlier = await storage.open(getMessagesName(publicKey), 4, (opened) => {
    for (const name of STORES.slice(0, STORES.indexOf("inbox"))) opened.createObjectStore(name, { keyPath: "id" });
  });
  await earlier.put("circles", state);
  await storage.close();

  deepEqual(await (await openMessages(await openStorage(), publicKey)).get("circles", state.id), state);
});

test("a send that fails while the stream lives is repeated without a signal", { timeout: 30_000 }, async (context) => {
  const { peer, read } = await writeOffline(["1"]);
  const events = new EventTarget();
  const stop = new AbortController();
  context.after(() => stop.abort());
  context.mock.method(device.host, "publish", (kind: string) => events.dispatchEvent(new Event(kind)));
  context.mock.method(device.prover, "proveCertified", async () => ({ value: null }));
  context.mock.method(ChainKeys.prototype, "loadSelf", async () => undefined);
  const mailbox = context.mock.method(device.messaging, "getMailbox", async () =>
    create(GetMailboxResponseSchema, { home: HOME, hasHealing: true }),
  );
  context.mock.method(device.messaging, "watchMailbox", async function* () {
    yield {};
    await once(stop.signal, "abort");
  });
  const following = followMailbox(device, {
    signal: stop.signal,
    watchDelays(handle) {
      events.addEventListener("sendingDelayed", handle);
      return () => events.removeEventListener("sendingDelayed", handle);
    },
    onSynchronized: () => events.dispatchEvent(new Event("synchronized")),
    onRefusal: (error) => Promise.reject(error),
  });
  await Promise.race([once(events, "synchronized"), following]);
  const repeated = once(events, "synchronized");
  mailbox.mock.mockImplementationOnce(async () => refuse(Code.Unavailable));

  const { isDelivered } = await sendMessage(device, peer, { content: { text: "2" } });
  await repeated;

  equal(isDelivered, false);
  deepEqual(await read(), ["1*", "2"]);
  stop.abort();
  await following;
});

// What is deleted leaves the logs and the archive: docs/spec/messages.md#withdrawing.
import { deepEqual, equal, match, ok, throws } from "node:assert/strict";
import { mock, test } from "node:test";
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { CircleKind, EntryBodySchema, EntryPayloadSchema } from "../src/gen/vivim/v1/circle_pb.js";
import { ArchiveSegmentSchema, MessageEventSchema } from "../src/gen/vivim/v1/message_pb.js";
import type { AppendEntryRequest } from "../src/gen/vivim/v1/messaging_pb.js";
import { EMPTY, randomBytes } from "../src/messages/bytes.ts";
import { readLog } from "../src/messages/circles/log-reader.ts";
import { updateStored } from "../src/messages/circles/mailbox.ts";
import { enqueueEvent, type EventDraft, flush } from "../src/messages/circles/outbox.ts";
import { Session } from "../src/messages/circles/session.ts";
import { unlock } from "../src/messages/crypto/boxes.ts";
import { checkEvent } from "../src/messages/events/check.ts";
import { decodeEvent } from "../src/messages/events/table.ts";
import { listMessages } from "../src/messages/history.ts";
import { ChainKeys } from "../src/messages/keys/chain-keys.ts";
import { deleteHistory } from "../src/messages/operations.ts";
import { didKey } from "../src/protocol/did.ts";
import { keyFromSeed } from "../src/protocol/signing.ts";
import { actAs, device } from "./support/device.ts";
import { FakeLog, HOME, serveLogs } from "./support/fake-log.ts";
import { createPerson, say } from "./support/messages.ts";

const keys = new Map<string, string>();
const user = await signIn();

actAs(user);
serveLogs();
const archive = await FakeLog.create(CircleKind.ARCHIVE, user);
const logs = new Map([[archive.id, archive]]);

mock.method(ChainKeys.prototype, "load", async () => undefined);
mock.method(ChainKeys.prototype, "get", (person: string) => {
  const key = keys.get(person);
  const present = new Map([[key, { isAgent: false }]]);
  return { signingKey: key, rotationKeys: [], keys: present, unproven: new Set(), height: 1n };
});
mock.method(device.messaging, "listKeyPackages", async ({ persons }: { persons: string[] }) => ({
  persons: persons.map(() => ({ keyPackages: [], isUnknown: false })),
  version: new Uint8Array(),
}));
mock.method(device.messaging, "appendEntry", async ({ entry }: AppendEntryRequest) => {
  ok(entry);
  const { circle, withdraws } = fromBinary(EntryBodySchema, entry.body);
  const log = logs.get(circle);
  ok(log);
  for (const logged of log.entries) {
    if (logged.entry && withdraws.includes(logged.sequence)) logged.entry = { ...logged.entry, payload: EMPTY };
  }
  return log.add(entry);
});

async function signIn() {
  const signer = { did: createPerson(), key: await keyFromSeed(randomBytes(32)) };
  keys.set(signer.did, didKey(signer.key.publicKey));
  return signer;
}

async function beginChat(): Promise<{ peer: string; log: FakeLog }> {
  const peer = await signIn();
  const log = await FakeLog.create(CircleKind.DIRECT, peer, user.did);
  logs.set(log.id, log);
  return { peer: peer.did, log };
}

async function operate(step: (session: Session) => Promise<void>, hasWithdrawals = true): Promise<void> {
  const session = Object.assign(await Session.begin(device), { home: HOME, hasWithdrawals });
  await step(session);
  await session.staging.commit();
  deepEqual(session.warnings, []);
}

async function send(peer: string, action: EventDraft["action"]): Promise<string> {
  const { id } = await enqueueEvent(device, peer, { action });
  await operate((session) => flush(session, peer));
  return id;
}

/** Lists what the recovery code would show of a conversation: texts, and the kinds of other events. */
async function readArchive(conversation: string): Promise<string[]> {
  const { archiveKeys } = (await Session.begin(device)).installation.state;
  const shown: string[] = [];
  for (const { entry } of archive.entries) {
    ok(entry);
    const { keyed } = fromBinary(EntryPayloadSchema, entry.payload);
    const plaintext = keyed && (await unlock(fromBinary(EntryBodySchema, entry.body), keyed, archiveKeys));
    const { events, markers } = fromBinary(ArchiveSegmentSchema, plaintext ?? EMPTY);
    for (const record of [...events, ...markers].filter((one) => one.conversation === conversation)) {
      const { action } = decodeEvent(record);
      const text = action.case === "message" ? action.value.content?.text : action.case === "edit" && action.value.text;
      shown.push(text || `(${action.case})`);
    }
  }
  return shown.sort();
}

const countPayloads = (log: FakeLog) => log.entries.filter(({ entry }) => entry?.payload.length).length;

test("a deleted message and its edit leave the log and the archive, once the node can drop them", async () => {
  const { peer, log } = await beginChat();
  const target = await send(peer, say("regretted"));
  await send(peer, { case: "edit", value: { target, text: "still regretted" } });
  await send(peer, say("kept"));
  await operate(updateStored);
  await send(peer, { case: "delete", value: { target } });

  await operate(updateStored, false);
  deepEqual(await readArchive(peer), ["(delete)", "kept", "regretted", "still regretted"]);
  await operate(updateStored);

  deepEqual(await readArchive(peer), ["(delete)", "(edit)", "(message)", "kept"]);
  equal(countPayloads(log), 2);
  const heads = [log.head, archive.head];
  await operate(updateStored);
  deepEqual([log.head, archive.head], heads);
});

test("a deleted chat leaves the archive, but not the other's log, and its neighbours stay", async () => {
  const deleted = await beginChat();
  const kept = await beginChat();
  await send(deleted.peer, say("private"));
  await send(kept.peer, say("neighbour"));
  await operate(updateStored);

  await deleteHistory(device, deleted.peer, Number(deleted.log.head));
  await operate(updateStored);

  deepEqual(await readArchive(deleted.peer), ["(delete)"]);
  deepEqual(await readArchive(kept.peer), ["neighbour"]);
  deepEqual(await listMessages(device, deleted.peer, 10), []);
  equal(countPayloads(deleted.log), 1);
});

test("a device refuses an archived deletion of a chat's future", async () => {
  const { peer } = await beginChat();
  await deleteHistory(device, peer, (Date.now() + 3_600_000) * 1_000);
  await operate(updateStored);
  const forgetting = (await device.getDatabase()).transaction("circles", "readwrite");
  await Promise.all([forgetting.store.delete(archive.id), forgetting.done]);

  const session = Object.assign(await Session.begin(device), { home: HOME, hasWithdrawals: true });
  await readLog(session, await session.getCircle(archive.id));

  match(session.warnings.join(), /deletes future messages/);
});

test("no entry of a chat deletes that chat", () => {
  const action = { case: "delete", value: { target: "0".repeat(64), isOfChat: true } } as const;
  const bytes = toBinary(MessageEventSchema, create(MessageEventSchema, { sender: user.did, action }));
  throws(() => checkEvent(device.chainId, bytes, user.did, "", false), /only an archive/);
});

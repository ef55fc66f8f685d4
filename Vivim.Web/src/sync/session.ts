// One synchronisation of the replica: docs/spec/sync.md#a-device. It mirrors Vivim.Devices/Replicas, so change both.
import { createClient } from "@connectrpc/connect";
import { chunk, randomBytes } from "@vivim/client/internal/messages/bytes.ts";
import { identify } from "@vivim/client/internal/messages/crypto/boxes.ts";
import { readRecord } from "@vivim/client/internal/messages/database.ts";
import { accessArchive } from "@vivim/client/internal/messages/operations.ts";
import { Invalid, toHex } from "@vivim/client/internal/protocol/encoding.ts";
import { DURABLE } from "@vivim/client/internal/storage/storage.ts";
import { Sync } from "@vivim/client/protos/sync_pb.js";
import { device, requireSession } from "../device/device.ts";
import { publish } from "../device/tabs.ts";
import { getMessageDevice } from "../messages/device.ts";
import { viewerTransport } from "../node/clients.ts";
import { clock } from "../node/clock.ts";
import { addIds, toDigest } from "./digest.ts";
import {
  type Change,
  decodeOperation,
  MAX_BATCH,
  nameLog,
  openChange,
  type Operation,
  type Owner,
  SALT_BYTES,
  type Signed,
  signOperation,
  toClock,
  verifyBatch,
} from "./operation.ts";
import { Reconciler } from "./reconciler.ts";
import { addWrite, createRegister } from "./register.ts";
import { EMPTY_STATE, type EntryKey, inTurn, openReplica, type OwnLog, readState, type StoredHead } from "./replica.ts";

/** An operation, with what the archive keys have made of it. */
type Attempt = { operation: Operation; change?: Change; isInvalid?: boolean };

const service = createClient(Sync, viewerTransport);

const getOwner = (): Owner => ({ person: requireSession().did, chainId: device.genesis.chainId });

/** The operator refuses an operation from its future, and many devices' clocks are wrong. */
const getNowMs = () => clock.toNodeTime(Date.now());

/** Receives the other devices' changes, and sends the own ones. Returns whether the digests are equal. */
export async function synchronizeReplica(): Promise<boolean> {
  const database = await openReplica();
  const { ownKey, keys, writers, hasSigningKey } = await accessArchive(
    getMessageDevice(),
    (await database.count("pending")) > 0,
  );
  await unlockOperations();
  const reconciler = new Reconciler<StoredHead>(
    {
      readDigest: async () => toDigest(await readState()),
      listHeads: () => database.getAll("heads"),
      read: readSigned,
      store: (batch) => storeOperations(batch, keys),
      // Only the signing key vouches for a former key's operations, and only for those that it could open.
      maySend: ({ key, isOpened }) => writers.includes(key) || (hasSigningKey && isOpened),
    },
    service,
  );
  // Receiving comes first, so that an old copy of the store notices it before it signs anything.
  const isEqual = await reconciler.run();
  // The mailbox's stream may have brought a key meanwhile.
  await unlockOperations();
  return ownKey && (await inTurn(() => signPending(ownKey))) ? reconciler.run() : isEqual;
}

/** Asks for the operator's digest. Naming the own one spares it the vector clock. */
export async function fetchDigest(own: Uint8Array): Promise<Uint8Array> {
  return (await service.exchangeState({ digest: own })).digest;
}

/** Verifies and stores operations, and merges those that the keys open. */
export async function storeOperations(batch: Signed[], keys: Uint8Array[]): Promise<void> {
  const attempts = await tryKeys(await verifyBatch(batch, getOwner(), getNowMs()), keys);
  await inTurn(() => commit(attempts));
}

/** Opens the operations whose archive key has arrived after them. */
export async function unlockOperations(): Promise<void> {
  const database = await openReplica();
  if ((await database.countFromIndex("heads", "lockedBy")) === 0) return;
  for (const key of (await readRecord(await getMessageDevice().getDatabase(), "installation"))?.archiveKeys ?? []) {
    const locked = await database.getAllKeysFromIndex("heads", "lockedBy", toHex(identify(key)));
    for (const ids of chunk(locked, MAX_BATCH)) {
      const attempts = await tryKeys((await Promise.all(ids.map(readSigned))).map(decodeOperation), [key]);
      await inTurn(() => commit(attempts));
    }
  }
}

async function readSigned(id: string): Promise<Signed> {
  const signed = await (await openReplica()).get("operations", id);
  if (!signed) throw new Error(`This browser's store lacks the operation ${id}.`);
  return signed;
}

function tryKeys(operations: Operation[], keys: Uint8Array[]): Promise<Attempt[]> {
  return Promise.all(
    operations.map(async (operation) => {
      try {
        return { operation, change: await openChange(operation.body, keys) };
      } catch (error) {
        if (error instanceof Invalid) return { operation, isInvalid: true };
        throw error;
      }
    }),
  );
}

/** Turns the pending edits into operations of the own log. Returns whether there were any. */
async function signPending(archiveKey: Uint8Array): Promise<boolean> {
  const database = await openReplica();
  const edits = (await database.getAll("pending")).sort((a, b) => a.timeMs - b.timeMs);
  if (edits.length === 0) return false;
  const own = await continueLog();
  const attempts: Attempt[] = [];
  for (const { key, value, replaces, timeMs } of edits) {
    const [document, name, item] = key;
    const replaced = await Promise.all(replaces.map((id) => database.get("heads", id)));
    const edited = toClock(Math.min(clock.toNodeTime(timeMs), getNowMs()));
    const bounds = [own, ...replaced].map((earlier) => (earlier?.clock ?? 0n) + 1n);
    own.clock = bounds.reduce((a, b) => (a > b ? a : b), edited);
    own.sequence++;
    const change = { name, item, value, replaces };
    const operation = await signOperation(getOwner(), requireSession().key, archiveKey, { ...own, document }, change);
    attempts.push({ operation, change });
  }
  await commit(attempts, own);
  return true;
}

/** Begins a new log if the own one has an operation that this store has not written. */
async function continueLog(): Promise<OwnLog> {
  const { own } = await readState();
  if (own) {
    const log = nameLog(requireSession().key.publicKey, own.salt);
    if (BigInt(await (await openReplica()).countFromIndex("heads", "log", log)) === own.sequence) return own;
  }
  return { salt: randomBytes(SALT_BYTES), sequence: 0n, clock: own?.clock ?? 0n };
}

/** Stores operations and merges the opened ones, all or none. With `own`, they take the place of the pending edits. */
async function commit(attempts: Attempt[], own?: OwnLog): Promise<void> {
  const database = await openReplica();
  const transaction = database.transaction([...database.objectStoreNames], "readwrite", DURABLE);
  // The failure of a request is the one to report.
  transaction.done.catch(() => undefined);
  const heads = transaction.objectStore("heads");
  const registers = transaction.objectStore("registers");
  const added: string[] = [];
  for (const { operation, change, isInvalid } of attempts) {
    const { id, log, signed, body } = operation;
    const { sequence, clock } = body;
    if (!(await heads.getKey(id))) {
      added.push(id);
      await transaction.objectStore("operations").put(signed, id);
    }
    const lockedBy = change || isInvalid ? undefined : toHex(body.keyId);
    await heads.put({ id, log, sequence, clock, key: body.key, lockedBy, isOpened: change !== undefined });
    if (!change) continue;
    const key: EntryKey = [body.document, change.name, change.item];
    const register = (await registers.get(key)) ?? { ...createRegister(), key };
    addWrite(register, { id, clock, value: change.value }, change.replaces);
    await registers.put(register);
  }
  const state = (await transaction.objectStore("state").get("current")) ?? EMPTY_STATE;
  await transaction.objectStore("state").put({ ...state, ...addIds(state, added), own: own ?? state.own }, "current");
  if (own) await transaction.objectStore("pending").clear();
  await transaction.done;
  publish("replicaChanged", null);
}

// Writes this browser's logs, and keeps its documents in step. It mirrors
// libraries/Vivim.Devices/Replicas/DeviceLogs.cs.
import { chunk, randomBytes } from "@vivim/client/internal/messages/bytes.ts";
import { identify } from "@vivim/client/internal/messages/crypto/boxes.ts";
import { readRecord } from "@vivim/client/internal/messages/database.ts";
import { didKey } from "@vivim/client/internal/protocol/did.ts";
import { Invalid, toHex } from "@vivim/client/internal/protocol/encoding.ts";
import type { SyncCheckpoint } from "@vivim/client/protos/sync_pb.js";
import { device, requireSession } from "../device/device.ts";
import { publish } from "../device/tabs.ts";
import { getMessageDevice } from "../messages/device.ts";
import { clock } from "../node/clock.ts";
import { type Carried, CHECKPOINT, CheckpointSet, findMax, isWithin } from "./checkpoint.ts";
import { addIds } from "./digest.ts";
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
import { addWrite, createRegister, MAX_REPLACED } from "./register.ts";
import {
  beginWriting,
  EMPTY_STATE,
  type EntryKey,
  inTurn,
  openReplica,
  type OwnLog,
  readEntry,
  readState,
  type StoredHead,
  type Writing,
} from "./replica.ts";

/** An operation, with what the archive keys have made of it. */
export type Attempt = { operation: Operation; change?: Change; isInvalid?: boolean };

const getOwner = (): Owner => ({ person: requireSession().did, chainId: device.genesis.chainId });

/** The operator refuses an operation from its future, and many devices' clocks are wrong. */
export const getNowMs = (): number => clock.toNodeTime(Date.now());

/** Verifies and stores operations, and lets those take effect that the keys open. Returns the number of new ones. */
export async function storeOperations(batch: Signed[], keys: Uint8Array[]): Promise<number> {
  const attempts = await tryKeys(await verifyBatch(batch, getOwner(), getNowMs()), keys);
  return inTurn(() => commit(attempts));
}

/** Opens the operations whose archive key has arrived after them. */
export async function unlockOperations(): Promise<void> {
  const database = await openReplica();
  if ((await database.countFromIndex("heads", "lockedBy")) === 0) return;
  for (const key of await readArchiveKeys()) {
    const keyId = toHex(identify(key));
    const listLocked = () => database.getAllKeysFromIndex("heads", "lockedBy", keyId, MAX_BATCH);
    // A checkpoint may drop some of them, so each batch is listed in its own turn.
    for (let left = await database.countFromIndex("heads", "lockedBy", keyId); left > 0; left -= MAX_BATCH) {
      await inTurn(async () => commit(await reopen(await listLocked(), [key])));
    }
  }
}

/** Reads an operation that the store must have. */
export async function readSigned(id: string): Promise<Signed> {
  const signed = await (await openReplica()).get("operations", id);
  if (!signed) throw new Error(`This browser's store lacks the operation ${id}.`);
  return signed;
}

/** Reads stored operations, and tries some keys on them, or else all that this browser has. */
export async function reopen(ids: string[], keys?: Uint8Array[]): Promise<Attempt[]> {
  return tryKeys((await Promise.all(ids.map(readSigned))).map(decodeOperation), keys ?? (await readArchiveKeys()));
}

/** Reads the checkpoints that have taken effect. */
export async function readApplied(): Promise<CheckpointSet> {
  return new CheckpointSet(await readCarried((await readState()).checkpoints ?? []));
}

/** Lists the other checkpoints. Only one that an archive key has opened is the person's, since anybody can sign. */
export async function listWaiting(): Promise<Carried[]> {
  const [{ register }, { checkpoints = [] }] = await Promise.all([readEntry(CHECKPOINT, CHECKPOINT), readState()]);
  return readCarried(register.live.map(({ id }) => id).filter((id) => !checkpoints.includes(id)));
}

/** Turns the pending edits into operations of the own log, in the caller's turn. Returns whether there were any. */
export async function signPending(archiveKey: Uint8Array): Promise<boolean> {
  const database = await openReplica();
  const edits = (await database.getAll("pending")).sort((a, b) => a.timeMs - b.timeMs);
  if (edits.length === 0) return false;
  const [own, { floor }] = await Promise.all([continueLog(), readApplied()]);
  const attempts: Attempt[] = [];
  for (const { key, value, replaces, timeMs } of edits) {
    const [document, name, item] = key;
    const replaced = await Promise.all(replaces.map((id) => database.get("heads", id)));
    const edited = toClock(Math.min(clock.toNodeTime(timeMs), getNowMs()));
    advance(own, edited, [floor, ...replaced.map((head) => head?.clock ?? 0n)]);
    const change = { name, item, value, replaces };
    const operation = await signOperation(getOwner(), requireSession().key, archiveKey, { ...own, document }, change);
    attempts.push({ operation, change });
  }
  await commit(attempts, own);
  return true;
}

/** Signs a checkpoint and applies it, in the caller's turn. Its change is a removal, so that the next one drops it. */
export async function signCheckpoint(checkpoint: SyncCheckpoint, own: OwnLog, archiveKey: Uint8Array): Promise<void> {
  advance(own, toClock(getNowMs()), [checkpoint.floor, ...checkpoint.logs.map((log) => log.clock)]);
  const change = { name: CHECKPOINT, item: "", value: undefined, replaces: [] };
  const fields = { ...own, document: CHECKPOINT, checkpoint };
  const operation = await signOperation(getOwner(), requireSession().key, archiveKey, fields, change);
  await commit([{ operation, change }], own);
}

/** Begins a new log if the own one has an operation that this store has not written. */
export async function continueLog(): Promise<OwnLog> {
  const { own } = await readState();
  if (own) {
    const log = nameLog(requireSession().key.publicKey, own.salt);
    const end = (await readApplied()).findEnd(log);
    const heads = await (await openReplica()).getAllFromIndex("heads", "log", log);
    if (end.sequence + BigInt(heads.filter((head) => !isWithin(head, end)).length) === own.sequence) return own;
  }
  return { salt: randomBytes(SALT_BYTES), sequence: 0n, clock: own?.clock ?? 0n };
}

/**
 * Applies the waiting checkpoints, in the caller's turn, once all that they keep is there. Else an operator could take
 * a value away by withholding its successor.
 */
export async function applyCheckpoints(): Promise<void> {
  const waiting = await listWaiting();
  if (waiting.length === 0) return;
  const checkpoints = new CheckpointSet([...(await readApplied()).carried, ...waiting]);
  const heads = await (await openReplica()).getAll("heads");
  if (!checkpoints.isHeldBy(heads)) return;

  const overlooked = await reopen(await listOverlooked(checkpoints, heads));
  const left = heads.filter((head) => !checkpoints.drops(head)).map(({ id }) => id);
  const attempts: Attempt[] = [];
  for (const ids of chunk(left, MAX_BATCH)) attempts.push(...(await reopen(ids)));
  const totals = addIds(EMPTY_STATE, left);
  const state = { ...(await readState()), ...totals, checkpoints: checkpoints.carried.map(({ head }) => head.id) };

  const transaction = await beginWriting();
  for (const attempt of overlooked) await makePending(transaction, attempt);
  const dropped = heads.filter((head) => checkpoints.drops(head));
  await Promise.all([
    ...dropped.map(({ id }) => transaction.objectStore("heads").delete(id)),
    ...dropped.map(({ id }) => transaction.objectStore("operations").delete(id)),
    // The registers remember dropped operations, and their texts.
    transaction.objectStore("registers").clear(),
    transaction.objectStore("state").put(state, "current"),
  ]);
  for (const attempt of attempts) await merge(transaction, attempt);
  await transaction.done;
  publish("replicaChanged", null);
}

async function readArchiveKeys(): Promise<Uint8Array[]> {
  return (await readRecord(await getMessageDevice().getDatabase(), "installation"))?.archiveKeys ?? [];
}

/** Skips what another tab has dropped meanwhile. */
async function readCarried(ids: string[]): Promise<Carried[]> {
  const database = await openReplica();
  return (await Promise.all(ids.map((id) => database.get("operations", id)))).flatMap((signed) => {
    const operation = signed && decodeOperation(signed);
    return operation?.checkpoint ? { head: operation.head, checkpoint: operation.checkpoint } : [];
  });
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

/** Moves the own log on to a new operation, whose clock must exceed the `earlier` ones. */
function advance(own: OwnLog, wanted: bigint, earlier: bigint[]): void {
  own.clock = findMax([wanted, findMax([own.clock, ...earlier]) + 1n]);
  own.sequence++;
}

/** Unsent changes build on each other, so this lists all, the latest first, if a checkpoint has overlooked one. */
async function listOverlooked(checkpoints: CheckpointSet, heads: StoredHead[]): Promise<string[]> {
  const clocks = new Set((await readState()).unsent);
  const ownKey = didKey(requireSession().key.publicKey);
  const unsent = heads.filter((head) => head.key === ownKey && clocks.has(head.clock));
  if (!unsent.some((head) => checkpoints.overlooks(head, clocks))) return [];
  return unsent.sort((a, b) => Number(b.clock - a.clock)).map(({ id }) => id);
}

/** An edit that is pending already is the later one, and wins. */
async function makePending(transaction: Writing, { operation: { id, body }, change }: Attempt): Promise<void> {
  if (!change || body.checkpoint) return;
  const key: EntryKey = [body.document, change.name, change.item];
  const pending = transaction.objectStore("pending");
  const edit = (await pending.get(key)) ?? { ...change, key, timeMs: Number(body.clock / 1_000n) };
  const replaces = [...new Set([...edit.replaces, id, ...change.replaces])].slice(-MAX_REPLACED);
  await pending.put({ key, value: edit.value, timeMs: edit.timeMs, replaces });
}

/**
 * Stores operations and merges the opened ones, all or none. Returns the number of new ones.
 * With `own`, this store has just signed them, and they take the place of their entries' pending edits.
 */
async function commit(attempts: Attempt[], own?: OwnLog): Promise<number> {
  const applied = await readApplied();
  const transaction = await beginWriting();
  const added: Operation[] = [];
  for (const attempt of attempts.filter(({ operation }) => !applied.drops(operation.head))) {
    const { operation, change } = attempt;
    if (!(await transaction.objectStore("heads").getKey(operation.id))) {
      added.push(operation);
      await transaction.objectStore("operations").put(operation.signed, operation.id);
    }
    await merge(transaction, attempt);
    if (own && change)
      await transaction.objectStore("pending").delete([operation.body.document, change.name, change.item]);
  }
  const state = (await transaction.objectStore("state").get("current")) ?? EMPTY_STATE;
  const ids = added.map(({ id }) => id);
  const signed = own && { own, unsent: [...(state.unsent ?? []), ...added.map(({ body }) => body.clock)] };
  await transaction.objectStore("state").put({ ...state, ...addIds(state, ids), ...signed }, "current");
  await transaction.done;
  publish("replicaChanged", null);
  await applyCheckpoints();
  return added.length;
}

async function merge(transaction: Writing, { operation, change, isInvalid }: Attempt): Promise<void> {
  const { id, head, body } = operation;
  await transaction.objectStore("heads").put({
    ...head,
    key: body.key,
    lockedBy: change || isInvalid ? undefined : toHex(body.keyId),
    isOpened: change !== undefined,
    isCheckpoint: body.checkpoint !== undefined,
  });
  if (!change) return;
  const key: EntryKey = [body.document, change.name, change.item];
  const register = (await transaction.objectStore("registers").get(key)) ?? { ...createRegister(), key };
  addWrite(register, { id, clock: body.clock, value: change.value }, change.replaces);
  await transaction.objectStore("registers").put(register);
}

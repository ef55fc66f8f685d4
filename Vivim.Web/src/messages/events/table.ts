// The stored messages and their changes. Events may come twice and in any order, from logs and from the archive.
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import {
  type MessageEvent,
  MessageEventSchema,
  MessageType,
  type ReceivedEvent,
  SocialMessageSchema,
} from "../../gen/vivim/v1/message_pb.js";
import { type Database, type EventRow, Stage, type Transaction } from "../database.ts";

/** A call's signal is erased after this time, whatever its sender's clock or this device's says. */
const KEEP_SIGNAL_MS = 90_000;

/** Further signals of one person to one call are dropped until earlier ones are erased. */
const MAX_SIGNALS = 64;

/** Decodes a stored event. */
export function decodeEvent({ event }: ReceivedEvent): MessageEvent {
  return fromBinary(MessageEventSchema, event);
}

/** Adds an event, or moves a known one on to a later stage. A deleted message loses its texts at once. */
export async function addEvent(transaction: Transaction, record: ReceivedEvent, stage: Stage): Promise<void> {
  const events = transaction.objectStore("events");
  const known = await events.get(record.id);
  if (known && (known.stage >= stage || known.record.conversation !== record.conversation)) return;
  const row = createRow(known?.stage === Stage.delivered ? known.record : record, stage);
  const target = row.target ?? record.id;
  const { sender, action } = decodeEvent(record);
  const isOwn = (one: EventRow) =>
    one.record.conversation === record.conversation && decodeEvent(one.record).sender === sender;
  const listOwnChanges = async () => (await events.index("target").getAll(target)).filter(isOwn);
  if (action.case === "signal" && !known && (await listOwnChanges()).filter(isSignal).length >= MAX_SIGNALS) return;
  await events.put(row);

  const changes = await listOwnChanges();
  if (!changes.some((one) => decodeEvent(one.record).action.case === "delete")) return;
  for (const one of changes) {
    if (decodeEvent(one.record).action.case === "edit") await events.delete(one.record.id);
  }
  const message = await events.get(target);
  if (message && isOwn(message)) await erase(transaction, message.record);
}

/** Removes an event, with its changes and its translation. */
export async function removeEvent(transaction: Transaction, id: string): Promise<void> {
  const events = transaction.objectStore("events");
  for (const key of [id, ...(await events.index("target").getAllKeys(id))]) await events.delete(key);
  await transaction.objectStore("translations").delete(id);
}

/** Notes that the archive has some events. */
export async function markArchived(transaction: Transaction, ids: string[]): Promise<void> {
  const events = transaction.objectStore("events");
  for (const id of ids) {
    const row = await events.get(id);
    if (row) await events.put(createRow(row.record, Stage.archived));
  }
}

/** The range of the index `open` that has the events of one stage, oldest first. */
export function getStageRange(stage: Stage): IDBKeyRange {
  return IDBKeyRange.bound([stage], [stage, Infinity]);
}

/** Lists the events that wait to be sent, oldest first. */
export async function listOutbox(database: Database): Promise<ReceivedEvent[]> {
  return (await database.getAllFromIndex("events", "open", getStageRange(Stage.outbox))).map(({ record }) => record);
}

function isSignal({ record }: EventRow): boolean {
  return decodeEvent(record).action.case === "signal";
}

function createRow(record: ReceivedEvent, stage: Stage): EventRow {
  const { action, expiresMs } = decodeEvent(record);
  const order = Number(record.sequence);
  const row: EventRow = { record, stage };
  if (action.case === "message") row.message = [record.conversation, order];
  else row.target = action.value?.target;
  if (action.case === "message" && action.value.isPost) row.post = order;
  // What expires is never archived.
  if (stage === Stage.outbox || (stage === Stage.delivered && expiresMs === 0n)) row.open = [stage, order];
  if (expiresMs > 0n) row.expiry = action.case === "signal" ? Date.now() + KEEP_SIGNAL_MS : Number(expiresMs);
  return row;
}

/** Leaves a marker in the message's place. */
async function erase(transaction: Transaction, record: ReceivedEvent): Promise<void> {
  const event = decodeEvent(record);
  if (event.action.case !== "message" || event.action.value.type === MessageType.SYSTEM) return;
  const { type, threadId, replyTo, isPost } = event.action.value;
  event.action.value = create(SocialMessageSchema, { type, threadId, replyTo, isPost, isDeleted: true });
  const marker = { ...record, event: toBinary(MessageEventSchema, event) };
  await transaction.objectStore("events").put(createRow(marker, Stage.archived));
  await transaction.objectStore("translations").delete(record.id);
}

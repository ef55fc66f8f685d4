// The stored messages and their changes. Events may come twice and in any order, from logs and from the archive.
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import {
  type MessageAttachment,
  type MessageEvent,
  MessageEventSchema,
  MessageType,
  type ReceivedEvent,
  SocialMessageSchema,
} from "../../gen/vivim/v1/message_pb.js";
import type { NodeClock } from "../../node/clock.ts";
import { sha256, toHex } from "../../protocol/encoding.ts";
import { KeyRange } from "../../storage/ranges.ts";
import { EMPTY } from "../bytes.ts";
import {
  type Database,
  type EventRow,
  type Gap,
  type Reading,
  type Slot,
  Stage,
  type Transaction,
  type Withdrawal,
} from "../database.ts";
import { addAttachments, releaseAttachments } from "../tables/attachments.ts";
import { removeDelivery } from "../tables/delivery.ts";
import { findGap } from "../tables/gaps.ts";
import { dropPayload, listLogsWithPayload } from "../tables/journal.ts";
import { linkLineage, listLineage } from "../tables/lineage.ts";
import { changeState, joinStates, readState } from "../tables/marks.ts";
import { removeUploads } from "../tables/uploads.ts";
import { addCarrier, addWithdrawal, withdrawCarriers } from "../tables/withdrawals.ts";
import { isChatDeletion } from "./rules.ts";

/** A call's signal is erased after this time, whatever its sender's clock or this device's says. */
const KEEP_SIGNAL_MS = 90_000;

/** Further signals of one person to one call are dropped until earlier ones are erased. */
const MAX_SIGNALS = 64;

/** A sender within one history. */
type Author = { sender: string; lineage: string[] };

/** Decodes a stored event. */
export function decodeEvent({ event }: ReceivedEvent): MessageEvent {
  return fromBinary(MessageEventSchema, event);
}

/** Lists the files of a stored event. */
export function listFiles(record: ReceivedEvent): MessageAttachment[] {
  const { action } = decodeEvent(record);
  return action.case === "message" ? action.value.attachments : [];
}

/** Adds an event, or moves a known one on to a later stage. A deleted message loses its texts at once. */
export async function addEvent(
  clock: NodeClock,
  transaction: Transaction,
  record: ReceivedEvent,
  stage: Stage,
): Promise<void> {
  const events = transaction.objectStore("events");
  const event = decodeEvent(record);
  const { sender, action } = event;
  if (stage !== Stage.outbox && !isSystem(event)) {
    const gap = await findGap(transaction, { conversation: record.conversation, sender, sequence: record.sequence });
    if (gap) await removeEvent(transaction, gap.id);
  }
  // Each round of requests is a trip to the browser's database, and a device may add thousands of events.
  const [known, isDeleted, lineage] = await Promise.all([
    events.get(record.id),
    isInDeletedHistory(transaction, record),
    listLineage(transaction, record.conversation),
  ]);
  const isSameEntry = known?.record.conversation === record.conversation && known.record.sequence === record.sequence;
  // Only the writer of a post knows its readers, and passes them on through the archive.
  if (isSameEntry && !known.record.readers && record.readers) {
    known.record.readers = record.readers;
    await events.put(known);
  }
  if (known && (known.stage >= stage || known.record.conversation !== record.conversation)) return;
  const hasText = action.case === "message" || action.case === "edit";
  if (!known && hasText && stage !== Stage.outbox && isDeleted) return;
  const row = createRow(clock, known?.stage === Stage.delivered ? known.record : record, stage);
  const target = row.target ?? record.id;
  const author = { sender, lineage };
  if (action.case === "signal" && !known) {
    if ((await listChangesBy(transaction, target, author)).filter(isSignal).length >= MAX_SIGNALS) return;
  }
  await events.put(row);
  if (known?.stage === Stage.outbox) await removeUploads(transaction, listFiles(record));
  if (!known) await addAttachments(transaction, row, event);
  await eraseIfDeleted(clock, transaction, target, author);
}

/** Whether a deletion has left only a marker of an event that an entry has carried. */
export function isErased({ id, event }: ReceivedEvent): boolean {
  return toHex(sha256(event)) !== id;
}

/** Notes what one of the user's entries holds. If one of the events is deleted by now, the entry must go. */
export async function noteCarrier(
  transaction: Transaction,
  { circle, sequence }: Withdrawal,
  events: string[],
  markers: string[],
): Promise<void> {
  async function note(id: string, isMarker: boolean): Promise<void> {
    const [row] = await Promise.all([
      transaction.objectStore("events").get(id),
      addCarrier(transaction, id, circle, sequence),
    ]);
    if (!row || (!isMarker && isErased(row.record))) await addWithdrawal(transaction, { circle, sequence });
  }

  await Promise.all([...events.map((id) => note(id, false)), ...markers.map((id) => note(id, true))]);
}

/** Continues a conversation in another. What waits is sent there, deletions count in both, and the read mark follows. */
export async function continueConversation(
  clock: NodeClock,
  transaction: Transaction,
  former: string,
  newest: string,
): Promise<void> {
  await linkLineage(transaction, former, newest);
  const events = transaction.objectStore("events");
  for (const { record } of await events.index("open").getAll(getStageRange(Stage.outbox))) {
    if (record.conversation === former)
      await events.put(createRow(clock, { ...record, conversation: newest }, Stage.outbox));
  }
  const lineage = await listLineage(transaction, newest);
  for (const one of lineage) {
    for (const { record } of await events.index("change").getAll(KeyRange.bound([one], [one, Infinity]))) {
      const { sender, action } = decodeEvent(record);
      if (action.case === "delete") await eraseIfDeleted(clock, transaction, action.value.target, { sender, lineage });
    }
  }
  const states = transaction.objectStore("conversations");
  await states.put(joinStates(await states.get(former), await states.get(newest)), newest);
  await states.delete(former);
  const { deletedOrder } = await readState(transaction, newest);
  if (deletedOrder) await removeThrough(transaction, lineage, deletedOrder);
}

/** Adds a gap with its placeholder, unless the device has the entry's event. */
export async function openGap(
  clock: NodeClock,
  transaction: Transaction,
  gap: Gap,
  placeholder: ReceivedEvent,
): Promise<void> {
  if ((await findCarried(transaction, gap.slot)) || (await findGap(transaction, gap.slot))) return;
  if (await isInDeletedHistory(transaction, placeholder)) return;
  await addEvent(clock, transaction, placeholder, Stage.archived);
  await transaction.objectStore("gaps").put(gap);
}

/** Finds the event that an entry has carried. */
export async function findCarried(transaction: Reading, slot: Slot): Promise<ReceivedEvent | undefined> {
  const events = transaction.objectStore("events");
  const key: [string, number] = [slot.conversation, Number(slot.sequence)];
  const rows = await Promise.all([events.index("message").getAll(key), events.index("change").getAll(key)]);
  return rows.flat().find(({ record, stage }) => {
    const event = decodeEvent(record);
    const isFromLog = !isSystem(event) && !isChatDeletion(event);
    return stage !== Stage.outbox && record.sequence === slot.sequence && event.sender === slot.sender && isFromLog;
  })?.record;
}

/** Whether a conversation has a message before a sequence. */
export async function hasEarlier(transaction: Reading, conversation: string, sequence: bigint): Promise<boolean> {
  for (const one of await listLineage(transaction, conversation)) {
    const range = KeyRange.bound([one], [one, Number(sequence)], false, true);
    if (await transaction.objectStore("events").index("message").getKey(range)) return true;
  }
  return false;
}

/** Removes an event, with its changes and all that is noted of it. */
export async function removeEvent(transaction: Transaction, id: string): Promise<void> {
  const events = transaction.objectStore("events");
  const row = await events.get(id);
  if (row?.stage === Stage.outbox) await removeUploads(transaction, listFiles(row.record));
  for (const key of [id, ...(await events.index("target").getAllKeys(id))]) {
    await Promise.all([events.delete(key), withdrawCarriers(transaction, key)]);
  }
  await transaction.objectStore("translations").delete(id);
  await transaction.objectStore("gaps").delete(id);
  await removeDelivery(transaction, id);
  await releaseAttachments(transaction, id);
}

/** Removes a conversation's messages up to a sequence, and the failed ones. No log or archive brings them back. */
export async function eraseHistory(transaction: Transaction, conversation: string, through: number): Promise<void> {
  await changeState(transaction, conversation, ({ deletedOrder = 0 }) => ({
    deletedOrder: Math.max(deletedOrder, through),
    summary: undefined,
  }));
  const lineage = await listLineage(transaction, conversation);
  await removeThrough(transaction, lineage, through);
  for (const id of await transaction.objectStore("failures").getAllKeys()) {
    const failed = await transaction.objectStore("events").get(id);
    if (failed?.stage === Stage.outbox && lineage.includes(failed.record.conversation))
      await removeEvent(transaction, id);
  }
}

/** Whether an event's time is over, by the node's clock. */
export function isExpired(clock: NodeClock, { expiry }: EventRow): boolean {
  return expiry !== undefined && expiry <= clock.now();
}

/** Notes that the archive has some events. */
export async function markArchived(clock: NodeClock, transaction: Transaction, ids: string[]): Promise<void> {
  const events = transaction.objectStore("events");
  for (const id of ids) {
    const row = await events.get(id);
    if (row) await events.put(createRow(clock, row.record, Stage.archived));
  }
}

/** Takes all events for missing from the archive until it shows them again, and their files for unpinned. */
export async function markUnarchived(clock: NodeClock, transaction: Transaction): Promise<void> {
  for await (const cursor of transaction.objectStore("events")) {
    const { record, stage } = cursor.value;
    const event = decodeEvent(record);
    await addAttachments(transaction, cursor.value, event);
    if (stage !== Stage.archived || isSystem(event) || isErased(record)) continue;
    await cursor.update(createRow(clock, record, Stage.delivered));
  }
}

/** The range of the index `open` that has the events of one stage, oldest first. */
export function getStageRange(stage: Stage): IDBKeyRange {
  return KeyRange.bound([stage], [stage, Infinity]);
}

/** Lists the events that are still to be sent, oldest first. The changes of a failed message stay with it. */
export async function listOutbox(database: Database): Promise<ReceivedEvent[]> {
  const rows = await database.getAllFromIndex("events", "open", getStageRange(Stage.outbox));
  const failures = new Set(rows.length > 0 ? await database.getAllKeys("failures") : []);
  const failed = new Set(rows.map(({ record }) => record.id).filter((id) => failures.has(id)));
  return rows
    .filter(({ record, target }) => !failed.has(record.id) && !failed.has(target ?? ""))
    .map(({ record }) => record);
}

/** Whether an event lies in the deleted part of its chat. */
export async function isInDeletedHistory(
  transaction: Reading,
  { conversation, sequence }: ReceivedEvent,
): Promise<boolean> {
  const { deletedOrder } = await readState(transaction, conversation);
  return deletedOrder !== undefined && Number(sequence) <= deletedOrder;
}

async function removeThrough(transaction: Transaction, lineage: string[], through: number): Promise<void> {
  const index = transaction.objectStore("events").index("message");
  for (const one of lineage) {
    const rows = await index.getAll(KeyRange.bound([one], [one, through]));
    const records = rows.filter(({ stage }) => stage !== Stage.outbox).map(({ record }) => record);
    await Promise.all(
      records.flatMap((record) => [removeEvent(transaction, record.id), dropPayload(transaction, record)]),
    );
  }
}

function isSystem({ action }: MessageEvent): boolean {
  return action.case === "message" && action.value.type === MessageType.SYSTEM;
}

function isSignal({ record }: EventRow): boolean {
  return decodeEvent(record).action.case === "signal";
}

/** Derives the keys of an event's indexes. */
export function createRow(clock: NodeClock, record: ReceivedEvent, stage: Stage): EventRow {
  const { action, expiresMs } = decodeEvent(record);
  const order = Number(record.sequence);
  const row: EventRow = { record, stage };
  if (action.case === "message") {
    row.message = [record.conversation, order];
    if (action.value.threadId) row.thread = action.value.threadId;
  } else {
    row.change = [record.conversation, order];
    row.target = action.value?.target;
  }
  if (action.case === "message" && action.value.isPost) row.post = order;
  // What expires is never archived.
  if (stage === Stage.outbox || (stage === Stage.delivered && expiresMs === 0n)) row.open = [stage, order];
  if (expiresMs > 0n) row.expiry = action.case === "signal" ? clock.now() + KEEP_SIGNAL_MS : Number(expiresMs);
  return row;
}

function isBy({ record }: EventRow, { sender, lineage }: Author): boolean {
  return lineage.includes(record.conversation) && decodeEvent(record).sender === sender;
}

async function listChangesBy(transaction: Transaction, target: string, author: Author): Promise<EventRow[]> {
  return (await transaction.objectStore("events").index("target").getAll(target)).filter((row) => isBy(row, author));
}

async function eraseIfDeleted(
  clock: NodeClock,
  transaction: Transaction,
  target: string,
  author: Author,
): Promise<void> {
  const changes = await listChangesBy(transaction, target, author);
  if (!changes.some(({ record }) => decodeEvent(record).action.case === "delete")) return;
  for (const row of changes) await erase(clock, transaction, row);
  const message = await transaction.objectStore("events").get(target);
  if (message && isBy(message, author)) await erase(clock, transaction, message);
}

/** Leaves a marker in the place of a message or an edit, so that its entry counts as no gap. */
async function erase(clock: NodeClock, transaction: Transaction, { record, stage }: EventRow): Promise<void> {
  const event = decodeEvent(record);
  if (event.action.case === "edit") {
    event.action.value.text = "";
    event.salt = EMPTY;
  } else if (event.action.case === "message" && !isSystem(event)) {
    const { type, threadId, replyTo, isPost } = event.action.value;
    event.action.value = create(SocialMessageSchema, { type, threadId, replyTo, isPost, isDeleted: true });
  } else {
    return;
  }
  event.proof = EMPTY;
  if (stage === Stage.outbox) await removeUploads(transaction, listFiles(record));
  if (!isErased(record) && stage !== Stage.outbox) {
    await withdrawCarriers(transaction, record.id);
    for (const circle of await listLogsWithPayload(transaction, record)) {
      await addWithdrawal(transaction, { circle, sequence: record.sequence, sender: event.sender });
    }
  }
  const marker = { ...record, event: toBinary(MessageEventSchema, event) };
  await transaction.objectStore("events").put(createRow(clock, marker, Stage.archived));
  await transaction.objectStore("translations").delete(record.id);
  await releaseAttachments(transaction, record.id);
  await dropPayload(transaction, record);
}

// The signed entries that this device has read, so that it can hand them back to a home that loses them.
import type { ReceivedEvent } from "../../gen/vivim/v1/message_pb.js";
import { toHex } from "../../protocol/encoding.ts";
import { KeyRange } from "../../storage/ranges.ts";
import { EMPTY } from "../bytes.ts";
import type { Logged } from "../circles/entry.ts";
import type { Database, JournalRow, Transaction } from "../database.ts";

const PAGE_ENTRIES = 500;
const PAGE_BYTES = 512 * 1024;

const rangeOf = (circle: string, after = 0n) => KeyRange.bound([circle, Number(after)], [circle, Infinity], true);
const withoutPayload = (row: JournalRow) => ({ ...row, entry: { ...row.entry, payload: EMPTY }, expiry: undefined });

/** Adds an entry, or notes that the log has it again. */
export async function addToJournal(
  transaction: Transaction,
  logged: Logged,
  conversation: string,
  payload: Uint8Array,
): Promise<void> {
  const journal = transaction.objectStore("journal");
  const { body, signed, sequence } = logged;
  const id = toHex(logged.id);
  // A view would take its whole page into the database.
  const stamp = logged.stamp.slice();
  const known = await journal.get(id);
  if (known) {
    if (stamp.length > 0 && known.sequence === sequence) known.stamp = stamp;
    await journal.put({ ...known, missing: undefined });
    return;
  }
  const entry = { body: signed.body.slice(), signature: signed.signature.slice(), payload: payload.slice() };
  const row: JournalRow = { id, circle: body.circle, conversation, sequence, stamp, entry };
  const isLasting = body.content.case === "create" || body.content.case === "change" || body.name !== "";
  if (isLasting) row.lasting = [body.circle, Number(sequence)];
  else row.age = Number(sequence);
  if (body.expiresMs > 0n) row.expiry = Number(body.expiresMs);
  await journal.put(row);
}

/** Lists the creation, the changes and the renamings, which nodes and devices keep for ever. */
export function listLasting(database: Database, circle: string): Promise<JournalRow[]> {
  return database.getAllFromIndex("journal", "lasting", rangeOf(circle));
}

/** Takes all of a circle's entries for missing, until the log shows them again. */
export async function markMissing(transaction: Transaction, circle: string): Promise<void> {
  for await (const cursor of transaction.objectStore("journal").index("circle").iterate(circle)) {
    await cursor.update({ ...cursor.value, missing: [circle, Number(cursor.value.sequence)] });
  }
}

/** Lists one page of the missing entries. */
export async function listMissing(database: Database, circle: string, after: bigint): Promise<JournalRow[]> {
  const page: JournalRow[] = [];
  let bytes = 0;
  for await (const { value } of database
    .transaction("journal")
    .store.index("missing")
    .iterate(rangeOf(circle, after))) {
    // No home takes those back.
    if (value.stamp.length === 0) continue;
    bytes += value.entry.body.length + value.entry.payload.length;
    if ((bytes > PAGE_BYTES && page.length > 0) || page.push(value) === PAGE_ENTRIES) break;
  }
  return page;
}

/** Lists the logs that may hold an event's ciphertext: all of its conversation, if the journal cannot tell. */
export async function listLogsWithPayload(
  transaction: Transaction,
  { conversation, sequence }: ReceivedEvent,
): Promise<string[]> {
  const rows = await transaction.objectStore("journal").index("age").getAll(Number(sequence));
  const seen = rows.filter((row) => row.conversation === conversation);
  if (seen.length > 0) return seen.filter(({ entry }) => entry.payload.length > 0).map(({ circle }) => circle);
  const circles = await transaction.objectStore("circles").getAll();
  return circles.filter((circle) => circle.conversation === conversation).map(({ id }) => id);
}

/** Drops the ciphertext of a deleted event, which the device's keys may still open. */
export async function dropPayload(transaction: Transaction, { conversation, sequence }: ReceivedEvent): Promise<void> {
  const journal = transaction.objectStore("journal");
  for (const row of await journal.index("age").getAll(Number(sequence))) {
    if (row.conversation === conversation) await journal.put(withoutPayload(row));
  }
}

/** Drops the expired payloads, and the messages before a sequence. */
export async function pruneJournal(transaction: Transaction, before: bigint, nowMs: number): Promise<void> {
  const journal = transaction.objectStore("journal");
  const old = await journal.index("age").getAllKeys(KeyRange.upperBound(Number(before), true));
  for (const id of old) await journal.delete(id);
  const expired = await journal.index("expiry").getAll(KeyRange.upperBound(nowMs));
  for (const row of expired) await journal.put(withoutPayload(row));
}

// The newest messages of the logs that are still being read. Only the views use them.
import { MessageType, type ReceivedEvent } from "../../gen/vivim/v1/message_pb.js";
import type { NodeClock } from "../../node/clock.ts";
import { type EventRow, type PreviewRow, type Reading, Stage, type Transaction } from "../database.ts";
import { createRow, decodeEvent } from "../events/table.ts";

/** Lists the previewed messages, in no order. */
export async function listPreview(transaction: Reading): Promise<PreviewRow[]> {
  return ((await transaction.objectStore("records").get("preview")) as PreviewRow[] | undefined) ?? [];
}

/** Adds the messages among a log's last events, each with its changes. Without any, it still notes the catching up. */
export async function addToPreview(clock: NodeClock, transaction: Transaction, events: ReceivedEvent[]): Promise<void> {
  const rows = [...new Map(events.map((record) => [record.id, createRow(clock, record, Stage.delivered)])).values()];
  const added = rows
    .filter(mayBePreviewed)
    .map((row) => ({ ...row, changes: rows.filter(({ target }) => target === row.record.id) }))
    .filter((row) => !isDeleted(row, row.changes));
  // An interrupted operation may have left older ones, whose later changes are unknown.
  const renewed = new Set(events.map(({ conversation }) => conversation));
  const kept = (await listPreview(transaction)).filter(({ record }) => !renewed.has(record.conversation));
  await transaction.objectStore("records").put([...kept, ...added], "preview");
}

/** Joins a previewed message's changes with the stored ones. Returns undefined if it is deleted. */
export function joinChanges(row: PreviewRow, stored: EventRow[]): EventRow[] | undefined {
  if (isDeleted(row, stored)) return undefined;
  return [...stored, ...row.changes.filter(({ record }) => !stored.some((one) => one.record.id === record.id))];
}

/** Nothing would erase a message here when it expires, and a call must not ring without its signals. */
function mayBePreviewed({ record }: EventRow): boolean {
  const { action, expiresMs } = decodeEvent(record);
  return action.case === "message" && action.value.type !== MessageType.CALL && expiresMs === 0n;
}

function isDeleted({ record }: EventRow, changes: EventRow[]): boolean {
  const { sender } = decodeEvent(record);
  return changes
    .map((row) => decodeEvent(row.record))
    .some((one) => one.action.case === "delete" && one.sender === sender);
}

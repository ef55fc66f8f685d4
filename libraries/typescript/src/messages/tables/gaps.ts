// The entries that this device could not read, and when to ask for each: docs/spec/delivery.md#gaps.
import { GapState } from "../../gen/vivim/v1/message_pb.js";
import { KeyRange } from "../../storage/ranges.ts";
import type { Gap, Reading, Slot, Transaction } from "../database.ts";
import { listLineage } from "./lineage.ts";

const MAX_ATTEMPTS = 12;
const MAX_PAUSE_DAYS = 32;
const DAY_MS = 86_400_000;

/** The key of the index `slot`. */
export function toSlotKey({ sender, conversation, sequence }: Slot): Gap["slotKey"] {
  return [sender, conversation, Number(sequence)];
}

/** Finds the gap of an entry. */
export async function findGap(transaction: Reading, slot: Slot): Promise<Gap | undefined> {
  const found = await transaction.objectStore("gaps").index("slot").getAll(toSlotKey(slot));
  // A number does not hold the largest sequences exactly.
  return found.find((gap) => gap.slot.sequence === slot.sequence);
}

/** What a placeholder shows. */
export function getGapState(gap: Gap | undefined): GapState {
  if (!gap) return GapState.UNSPECIFIED;
  if (gap.attempts === 0) return GapState.OPEN;
  return gap.attempts < MAX_ATTEMPTS ? GapState.REQUESTED : GapState.LOST;
}

/** Lists the gaps to ask for, newest first. */
export async function listDueGaps(transaction: Reading, nowMs: number): Promise<Gap[]> {
  const due = await transaction.objectStore("gaps").index("due").getAll(KeyRange.upperBound(nowMs));
  return due.sort((a, b) => Number(b.slot.sequence - a.slot.sequence));
}

/** Counts a request. The pause before the next one begins at a day, and doubles. */
export async function markRequested(transaction: Transaction, ids: string[], nowMs: number): Promise<void> {
  const gaps = transaction.objectStore("gaps");
  for (const id of ids) {
    const gap = await gaps.get(id);
    if (!gap) continue;
    const pauseMs = Math.min(2 ** gap.attempts, MAX_PAUSE_DAYS) * DAY_MS;
    gap.attempts++;
    gap.dueMs = gap.attempts < MAX_ATTEMPTS ? nowMs + pauseMs : undefined;
    await gaps.put(gap);
  }
}

/** Ends the pauses of one sender's gaps. */
export async function makeGapsDue(transaction: Transaction, sender: string): Promise<void> {
  const gaps = transaction.objectStore("gaps");
  // An array sorts after every text.
  for (const gap of await gaps.index("slot").getAll(KeyRange.bound([sender], [sender, []]))) {
    if (gap.dueMs) await gaps.put({ ...gap, dueMs: 0 });
  }
}

/** Whether a later entry of the same sender is missing that could be a deletion, which never expires. */
export async function mayHideDeletion(transaction: Reading, slot: Slot): Promise<boolean> {
  for (const conversation of await listLineage(transaction, slot.conversation)) {
    const later = KeyRange.bound(toSlotKey({ ...slot, conversation }), [slot.sender, conversation, Infinity], true);
    for await (const { value } of transaction.objectStore("gaps").index("slot").iterate(later)) {
      if (!value.expires) return true;
    }
  }
  return false;
}

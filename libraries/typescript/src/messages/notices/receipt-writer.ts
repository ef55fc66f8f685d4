// Confirms to their senders the messages that this device has decrypted: docs/spec/delivery.md#receipts.
import { concat, fromHex } from "../../protocol/encoding.ts";
import { chunk } from "../bytes.ts";
import type { Session } from "../circles/session.ts";
import type { NoticeState } from "../database.ts";
import { clearOwed, PREFIX_BYTES, prefixOf } from "../tables/delivery.ts";
import { MAX_RECEIPTS } from "./limits.ts";
import { readNoticeState, saveNoticeState, sendNotice } from "./notice-writer.ts";

/** Repeating the last batch lets the nodes delete it, so a lively chat stores few notices. */
export function extendReceipts(
  last: Pick<NoticeState, "receipts" | "receiptsSequence">,
  ids: string[],
): { receipts: Uint8Array; replaces: bigint } {
  const added = fromHex(ids.map(prefixOf).join(""));
  if (last.receipts.length + added.length > MAX_RECEIPTS * PREFIX_BYTES) return { receipts: added, replaces: 0n };
  return { receipts: concat(last.receipts, added), replaces: last.receiptsSequence };
}

/** Sends all owed receipts, in one batch for each sender. Those for a stranger wait until the user accepts. */
export async function sendReceipts(session: Session): Promise<void> {
  const owed = await session.database.getAll("owed");
  if (owed.length === 0) return;
  const unaccepted = await session.listUnaccepted();
  const due = owed.filter(({ conversation }) => !unaccepted.has(conversation));
  for (const [person, messages] of Map.groupBy(due, ({ sender }) => sender)) {
    if (await session.shouldYield()) return;
    const ids = messages.map(({ id }) => id);
    await session.tolerate("Receipts are not sent", () => sendTo(session, person, ids));
  }
}

async function sendTo(session: Session, person: string, owed: string[]): Promise<void> {
  if (await session.isBlocked(person)) return session.staging.add((transaction) => clearOwed(transaction, owed));
  const state = await readNoticeState(session, person);
  for (const ids of chunk(owed, MAX_RECEIPTS)) {
    const { receipts, replaces } = extendReceipts(state, ids);
    state.receiptsSequence = await sendNotice(session, person, { notice: { receipts }, replaces });
    state.receipts = receipts;
    session.staging.add((transaction) => clearOwed(transaction, ids));
    await saveNoticeState(session, person);
  }
}

// How far the user has read, archived and deleted each conversation. A mark is a message's sequence, as a number.
import type { ReceivedEvent } from "../../gen/vivim/v1/message_pb.js";
import type { ConversationState, Reading, Transaction } from "../database.ts";
import { findNewest } from "./lineage.ts";

const MAX_LATE = 1_000;

/** The steps of one transaction run side by side, and must not overwrite each other's change. */
const turns = new WeakMap<Transaction, Promise<unknown>>();

/** Reads the state of a conversation, or of its successor. */
export async function readState(transaction: Reading, conversation: string): Promise<ConversationState> {
  return (await transaction.objectStore("conversations").get(await findNewest(transaction, conversation))) ?? {};
}

/** Changes some fields of a conversation's state, or of its successor's. */
export function changeState(
  transaction: Transaction,
  conversation: string,
  change: (state: ConversationState) => ConversationState,
): Promise<unknown> {
  const turn = Promise.resolve(turns.get(transaction)).then(async () => {
    const store = transaction.objectStore("conversations");
    const newest = await findNewest(transaction, conversation);
    const state = (await store.get(newest)) ?? {};
    await store.put({ ...state, ...change(state) }, newest);
  });
  turns.set(transaction, turn);
  return turn;
}

/** Joins the state of a circle with that of its successor. The marks that only move on keep the further one. */
export function joinStates(former: ConversationState = {}, newest: ConversationState = {}): ConversationState {
  const joined = { ...former, ...newest };
  for (const mark of ["readOrder", "seenOrder", "historyOrder", "deletedOrder"] as const) {
    if ((former[mark] ?? 0) > (newest[mark] ?? 0)) joined[mark] = former[mark];
  }
  return joined;
}

/** Call it before a message is added. One that comes in above what the user has seen here is unread all the same. */
export async function noteIfLate(
  transaction: Transaction,
  { id, conversation, sequence }: ReceivedEvent,
): Promise<void> {
  const { seenOrder = 0 } = await readState(transaction, conversation);
  if (sequence > seenOrder || (await transaction.objectStore("events").getKey(id))) return;
  await changeState(transaction, conversation, ({ late = [] }) => ({ late: [...late, id].slice(-MAX_LATE) }));
}

/** Notes how far the archive's events go that are older than this device. */
export async function noteHistory(transaction: Transaction, records: ReceivedEvent[]): Promise<void> {
  for (const [conversation, own] of Map.groupBy(records, (record) => record.conversation)) {
    const last = own.reduce((order, { sequence }) => Math.max(order, Number(sequence)), 0);
    await changeState(transaction, conversation, ({ historyOrder = 0 }) => ({
      historyOrder: Math.max(historyOrder, last),
    }));
  }
}

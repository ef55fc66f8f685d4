// Joins a circle and its successors into one history. Each event keeps the conversation of its own log, by which
// archives and requests name it.
import type { Reading, Transaction } from "../database.ts";
import { findCircle } from "../events/conversation.ts";

/** Notes that a conversation, with all that it has replaced, goes on in another. */
export async function linkLineage(transaction: Transaction, former: string, newest: string): Promise<void> {
  for (const conversation of [former, ...(await listFormer(transaction, former))]) {
    await transaction.objectStore("lineage").put({ conversation, newest });
  }
}

/** Returns the conversation in which another one goes on, or else that one. */
export async function findNewest(transaction: Reading, conversation: string): Promise<string> {
  if (!findCircle(conversation)) return conversation;
  return (await transaction.objectStore("lineage").get(conversation))?.newest ?? conversation;
}

/** Lists the conversations that one has replaced. */
export async function listFormer(transaction: Reading, newest: string): Promise<string[]> {
  return findCircle(newest) ? transaction.objectStore("lineage").index("newest").getAllKeys(newest) : [];
}

/** Lists all conversations of one history. The newest is the first. */
export async function listLineage(transaction: Reading, conversation: string): Promise<string[]> {
  const newest = await findNewest(transaction, conversation);
  return [newest, ...(await listFormer(transaction, newest))];
}

// The receipts and failures of the user's own messages, and the receipts that this device owes to others.
import type { Reading, Transaction } from "../database.ts";

/** A receipt names a message by this many bytes of its id. */
export const PREFIX_BYTES = 8;

/** The part of an id that a receipt holds, in hexadecimal. */
export const prefixOf = (id: string): string => id.slice(0, 2 * PREFIX_BYTES);

/** Notes that a person has confirmed the message whose id has a prefix. */
export async function addReceipt(transaction: Transaction, prefix: string, person: string): Promise<void> {
  const receipts = transaction.objectStore("receipts");
  const persons = (await receipts.get(prefix)) ?? [];
  if (!persons.includes(person)) await receipts.put([...persons, person], prefix);
}

/** Lists who has sent a receipt for a message, whether its reader or not. */
export async function listConfirmers(transaction: Reading, id: string): Promise<string[]> {
  return (await transaction.objectStore("receipts").get(prefixOf(id))) ?? [];
}

/** Notes that this device need no longer confirm some messages. */
export async function clearOwed(transaction: Transaction, ids: string[]): Promise<void> {
  for (const id of ids) await transaction.objectStore("owed").delete(id);
}

/** Notes why a message has not arrived. The device does not try again. */
export async function markFailed(transaction: Transaction, id: string, reason: string): Promise<void> {
  await transaction.objectStore("failures").put(reason, id);
}

/** Forgets all this of a message. */
export async function removeDelivery(transaction: Transaction, id: string): Promise<void> {
  await transaction.objectStore("receipts").delete(prefixOf(id));
  await transaction.objectStore("failures").delete(id);
  await clearOwed(transaction, [id]);
}

// The user's entries that still hold what is deleted, until a log shows that they are withdrawn. It also knows the
// carriers of each event: the archive's segments and the resends that have a copy of it.
import { KeyRange } from "../../storage/ranges.ts";
import type { Database, EntryKey, Transaction, Withdrawal } from "../database.ts";

const keyOf = (circle: string, sequence: bigint): EntryKey => [circle, Number(sequence)];

/** Makes an entry due. */
export async function addWithdrawal(transaction: Transaction, withdrawal: Withdrawal): Promise<void> {
  await transaction.objectStore("withdrawals").put(withdrawal, keyOf(withdrawal.circle, withdrawal.sequence));
}

/** Makes the carriers of an event due, which is being erased or removed. */
export async function withdrawCarriers(transaction: Transaction, id: string): Promise<void> {
  // A circle's id has hexadecimal digits.
  const carriers = await transaction.objectStore("carriers").getAllKeys(KeyRange.bound([id], [id, "g"]));
  for (const [, circle, order] of carriers) await addWithdrawal(transaction, { circle, sequence: BigInt(order) });
}

/** Notes that one of the user's entries holds an event. */
export async function addCarrier(
  transaction: Transaction,
  id: string,
  circle: string,
  sequence: bigint,
): Promise<void> {
  const entry = keyOf(circle, sequence);
  await transaction.objectStore("carriers").put({ entry }, [id, ...entry]);
}

/** Lists the ids of the events that an entry holds. */
export async function listCarried(database: Database, circle: string, sequence: bigint): Promise<string[]> {
  const index = database.transaction("carriers").store.index("entry");
  return (await index.getAllKeys(keyOf(circle, sequence))).map(([id]) => id);
}

/** Lists those of some entries that are still due. */
export async function listDue(database: Database, circle: string, sequences: bigint[]): Promise<bigint[]> {
  const rows = await Promise.all(sequences.map((sequence) => database.get("withdrawals", keyOf(circle, sequence))));
  return rows.flatMap((row) => row?.sequence ?? []);
}

/** Forgets what some entries hold, once other entries hold it too. */
export async function removeCarriers(transaction: Transaction, circle: string, sequences: bigint[]): Promise<void> {
  const carriers = transaction.objectStore("carriers");
  for (const sequence of sequences) {
    for (const key of await carriers.index("entry").getAllKeys(keyOf(circle, sequence))) await carriers.delete(key);
  }
}

/** Forgets entries that are withdrawn, or that the user cannot withdraw. */
export async function removeWithdrawals(transaction: Transaction, circle: string, sequences: bigint[]): Promise<void> {
  await removeCarriers(transaction, circle, sequences);
  for (const sequence of sequences) await transaction.objectStore("withdrawals").delete(keyOf(circle, sequence));
}

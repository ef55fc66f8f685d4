// Changes to the database are staged, and become durable together.
import { DURABLE } from "../device/database.ts";
import { requireSession } from "../device/device.ts";
import { type Database, openMessages, STORES, type Transaction } from "./database.ts";

/** A change may await only its transaction, which would otherwise end early. */
export type Change = (transaction: Transaction) => Promise<unknown>;

/** The Web Lock under which operations take turns, across tabs. */
export const LOCK = "messages";

let connection: Promise<Database> | undefined;

/** Returns the tab's one connection. */
export function getDatabase(): Promise<Database> {
  connection ??= openMessages(requireSession().key.publicKey);
  return connection;
}

/** Makes all changes durable, or none. */
export async function commit(...changes: Change[]): Promise<void> {
  if (changes.length === 0) return;
  const transaction = (await getDatabase()).transaction(STORES, "readwrite", DURABLE);
  // The failure of a change is the one to report.
  transaction.done.catch(() => undefined);
  try {
    for (const change of changes) await change(transaction);
  } catch (error) {
    if (!transaction.error) transaction.abort();
    throw error;
  }
  await transaction.done;
}

/** A change of a record that is a set of texts. */
export function changeSet(
  name: "contactsToConfirm" | "lossWarnings" | "readNotifications",
  change: (texts: string[]) => string[],
): Change {
  return async (transaction) => {
    const records = transaction.objectStore("records");
    const texts = (await records.get(name)) as string[] | undefined;
    await records.put([...new Set(change(texts ?? []))], name);
  };
}

/** The changes of one operation. */
export class Staging {
  #changes: Change[] = [];

  add(change: Change): void {
    this.#changes.push(change);
  }

  commit(): Promise<void> {
    return commit(...this.#changes.splice(0));
  }
}

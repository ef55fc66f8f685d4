// Changes to the database are staged, and become durable together.
import { DURABLE } from "../device/database.ts";
import { requireSession } from "../device/device.ts";
import { type Database, openMessages, STORES, type Transaction } from "./database.ts";

/** A change may await only its transaction, which would otherwise end early. */
export type Change = (transaction: Transaction) => Promise<unknown>;

type Subject = string | bigint;
type Subjected = { change: Change; subjects: Subject[] };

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
  /** The changes with subjects that end the list. */
  #batch: Subjected[] | undefined;

  /**
   * Changes take effect in their order. One that names all its subjects, such as an event's id and its sequence, runs
   * beside its neighbours with other subjects, which saves most round trips to the database.
   */
  add(change: Change, ...subjects: Subject[]): void {
    if (subjects.length === 0) {
      this.#batch = undefined;
      this.#changes.push(change);
    } else if (this.#batch) {
      this.#batch.push({ change, subjects });
    } else {
      const batch = (this.#batch = [{ change, subjects }]);
      this.#changes.push((transaction) => runBatch(transaction, batch));
    }
  }

  commit(): Promise<void> {
    this.#batch = undefined;
    return commit(...this.#changes.splice(0));
  }
}

function runBatch(transaction: Transaction, batch: Subjected[]): Promise<unknown> {
  const latest = new Map<Subject, Promise<unknown>>();
  const runs = batch.map(({ change, subjects }) => {
    const run = Promise.all(subjects.map((subject) => latest.get(subject))).then(() => change(transaction));
    for (const subject of subjects) latest.set(subject, run);
    return run;
  });
  return Promise.all(runs);
}

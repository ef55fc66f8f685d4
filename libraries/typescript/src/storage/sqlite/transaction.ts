// A transaction with IndexedDB's lifetime: it commits by itself once its user has nothing more to ask.
import { setImmediate } from "node:timers/promises";
import { ObjectStore } from "./object-store.ts";
import type { Layout, Tables } from "./tables.ts";

/**
 * SQLite answers at once, so a user who awaits only this transaction makes all its requests within one task. The next
 * task commits. The transactions of a file take turns, in the order in which they were created.
 */
export class Transaction {
  readonly layout: Layout;
  /** Resolves once the changes are on the disk. */
  readonly done: Promise<void>;
  /** Why the transaction has been rolled back. */
  error: unknown = null;
  readonly #tables: Tables;
  readonly #stores: readonly string[];
  readonly #isReadOnly: boolean;
  readonly #begun: Promise<void>;
  #isActive = true;

  /** `previous` ends when the file is free, and never fails. */
  constructor(tables: Tables, layout: Layout, stores: readonly string[], isReadOnly: boolean, previous: Promise<void>) {
    this.layout = layout;
    this.#tables = tables;
    this.#stores = stores;
    this.#isReadOnly = isReadOnly;
    this.#begun = previous.then(() => tables.execute("BEGIN"));
    this.done = this.#begun.then(() => this.#finish());
  }

  /** The store of a transaction that has only one. */
  get store(): ObjectStore | undefined {
    const [name, other] = this.#stores;
    return name !== undefined && other === undefined ? this.objectStore(name) : undefined;
  }

  objectStore(name: string): ObjectStore {
    if (!this.layout[name]) throw new DOMException(`There is no store ${name}.`, "NotFoundError");
    return new ObjectStore(this, name);
  }

  abort(): void {
    this.error ??= new DOMException("The transaction was aborted.", "AbortError");
  }

  /** Runs a read after the earlier requests. A failure aborts the transaction. */
  read<T>(work: (tables: Tables) => T): Promise<T> {
    if (!this.#isActive) throw new DOMException("The transaction has finished.", "TransactionInactiveError");
    return this.#begun.then(() => {
      if (this.error) throw this.error;
      try {
        return work(this.#tables);
      } catch (error) {
        this.error = error;
        throw error;
      }
    });
  }

  /** As `read`, for a change. */
  write<T>(work: (tables: Tables) => T): Promise<T> {
    if (this.#isReadOnly) throw new DOMException("The transaction is read-only.", "ReadOnlyError");
    return this.read(work);
  }

  async #finish(): Promise<void> {
    await setImmediate();
    this.#isActive = false;
    try {
      if (this.error) throw this.error;
      this.#tables.execute("COMMIT");
    } catch (error) {
      this.error = error;
      this.#rollBack();
      throw error;
    }
  }

  #rollBack(): void {
    try {
      this.#tables.execute("ROLLBACK");
    } catch {
      // SQLite has rolled back by itself, as on a full disk.
    }
  }
}

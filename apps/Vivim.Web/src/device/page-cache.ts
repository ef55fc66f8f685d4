// WebKit keeps a page for Back even while it uses IndexedDB and holds Web Locks. Its frozen transactions then block
// the next page for good, and it would come back believing that it still has its locks.

/** Makes a page let go of IndexedDB when it enters the back/forward cache, and start anew when it returns. */
export function guardPageCache(): void {
  const connections = new Set<IDBDatabase>();
  const transactions = new Set<IDBTransaction>();
  let isCached = false;

  // The stores begin theirs in many places, some of them inside idb.
  const begin = IDBDatabase.prototype.transaction;
  IDBDatabase.prototype.transaction = function (...parameters) {
    // Scripts still run for a moment after pagehide. A closed connection refuses them.
    if (isCached) this.close();
    const transaction = begin.apply(this, parameters);
    connections.add(this);
    transactions.add(transaction);
    for (const type of ["complete", "abort"])
      transaction.addEventListener(type, () => transactions.delete(transaction));
    return transaction;
  };

  addEventListener("pagehide", ({ persisted }) => {
    if (!persisted) return;
    isCached = true;
    transactions.forEach(abort);
    for (const connection of connections) connection.close();
  });
  addEventListener("pageshow", () => isCached && location.reload());
}

function abort(transaction: IDBTransaction): void {
  try {
    transaction.abort();
  } catch {
    // It is already committing.
  }
}

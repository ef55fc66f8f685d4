import type { Locks } from "../storage.ts";

/** Locks within one process, which is the only one that has the folder open. They are granted in order. */
export class ProcessLocks implements Locks {
  /** A lock is held while it has a list of waiters. */
  readonly #waiters = new Map<string, (() => void)[]>();

  async run<T>(name: string, work: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    signal?.throwIfAborted();
    const waiters = this.#waiters.get(name);
    if (waiters) await awaitTurn(waiters, signal);
    else this.#waiters.set(name, []);
    try {
      return await work();
    } finally {
      const grantNext = this.#waiters.get(name)?.shift();
      if (grantNext) grantNext();
      else this.#waiters.delete(name);
    }
  }

  async isWanted(name: string): Promise<boolean> {
    return Boolean(this.#waiters.get(name)?.length);
  }
}

function awaitTurn(waiters: (() => void)[], signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    function grant(): void {
      signal?.removeEventListener("abort", giveUp);
      resolve();
    }

    function giveUp(): void {
      waiters.splice(waiters.indexOf(grant), 1);
      reject(signal?.reason);
    }

    waiters.push(grant);
    signal?.addEventListener("abort", giveUp, { once: true });
  });
}

// Sends an account's actions to the chain, one at a time.
import { causeOf } from "../messages/failures.ts";
import { Refusal } from "../node/errors.ts";
import type { Key } from "../protocol/signing.ts";
import type { Locks } from "../storage/storage.ts";
import { deliver, type DeliveryOptions, type Destination } from "../transactions/delivery.ts";
import type { Entry } from "../transactions/entry.ts";

/** An action that the chain has accepted, as a proof shows. A post's id is that of its transaction. */
export type Receipt = { id: string; height: bigint };

/** How long after its first failure an action is given up. It is longer than a node's restart. */
const RETRY_TIMEOUT_MS = 60_000;

const LOCK = "actions";

/** The actions of one storage take turns, so that no two take the same nonce. */
export class Sender {
  readonly #destination: Destination;
  readonly #key: Key;
  readonly #locks: Locks;
  readonly #closed: AbortSignal;

  constructor(destination: Destination, key: Key, locks: Locks, closed: AbortSignal) {
    this.#destination = destination;
    this.#key = key;
    this.#locks = locks;
    this.#closed = closed;
  }

  /** Returns once a proof shows the action. After a signature has left, giving up is OUTCOME_UNKNOWN. */
  send(entry: Entry): Promise<Receipt> {
    return this.#locks.run(LOCK, async () => {
      const onRetry = limitRetries(this.#closed, () => entry.signed?.id);
      const height = await deliver(this.#destination, entry, { key: this.#key, signal: this.#closed, onRetry });
      return { id: entry.signed!.id, height };
    });
  }

  /** Waits for the actions that are under way. */
  settle(): Promise<void> {
    return this.#locks.run(LOCK, async () => undefined);
  }
}

/** Returns an `onRetry` that ends the attempts, which would otherwise outlast any outage. */
export function limitRetries(closed?: AbortSignal, getSignedId?: () => string | undefined): DeliveryOptions["onRetry"] {
  let deadline: number | undefined;
  return (error) => {
    deadline ??= performance.now() + RETRY_TIMEOUT_MS;
    if (performance.now() < deadline && !closed?.aborted) return;
    const id = getSignedId?.();
    if (id === undefined) throw error;
    throw new Refusal("OUTCOME_UNKNOWN", `The transaction ${id} may still enter the chain: ${causeOf(error)}`);
  };
}

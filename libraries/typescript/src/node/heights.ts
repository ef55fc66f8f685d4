// Reading one's own writes: docs/spec/api.md#reading-your-own-writes.

/** The heights that a node's answers must include. */
export class Heights {
  #sent = 0n;
  #notified = 0n;

  /** The height of the last transaction by the user. */
  get sent(): bigint {
    return this.#sent;
  }

  /** The height of the last transaction by or about the user. Every read must include it. */
  get latest(): bigint {
    return this.#sent > this.#notified ? this.#sent : this.#notified;
  }

  /** Makes later reads and proofs include an action of the user. */
  noteSent(height: bigint): void {
    if (height > this.#sent) this.#sent = height;
  }

  /** Requires no height any more, since the chain has gone back. */
  reset(): void {
    this.#sent = 0n;
    this.#notified = 0n;
  }

  /** Makes later reads include what somebody else has done. */
  noteNotified(height: bigint): void {
    if (height > this.#notified) this.#notified = height;
  }
}

// When one connection's ICE restarts: docs/spec/calls.md#restarts. It has no clock, and only keeps the count.
import { SIGNAL_LIFETIME_MS } from "./seats.ts";

/** The candidates of a restart get this long before the next one. */
const RETRY_MS = 10_000;

/** Bounds the signals that a flapping network or the other side can cause. */
const SPACING_MS = 5_000;

/** The restarts of a connection. The offerer makes them, and the answerer asks for them. */
export class Restarts {
  /** How many offers have followed the first. */
  generation = 0;
  /** Whether this side has the other's description of that generation. */
  isDescribed = false;
  /** Whether the other side's first description has arrived. Until then there is nothing to restart. */
  isNegotiated = false;
  readonly #isOfferer: boolean;
  #isWanted = false;
  #lastMs = -Infinity;
  #retryAtMs = 0;

  constructor(isOfferer: boolean) {
    this.#isOfferer = isOfferer;
  }

  /** Asks for a restart, even if the connection seems to work. */
  want(): void {
    this.#isWanted = this.isNegotiated;
  }

  /** Notes that the other side's description has arrived. */
  describe(generation: number, nowMs: number): void {
    this.generation = generation;
    this.isDescribed = true;
    this.isNegotiated = true;
    this.#retryAtMs = generation === 0 ? 0 : nowMs + RETRY_MS;
    // Answering gathers candidates anew.
    if (!this.#isOfferer) this.#isWanted = false;
  }

  /** Begins a restart if one is due, and returns whether it has. */
  tryBegin(isInterrupted: boolean, nowMs: number): boolean {
    const isDue = this.#isWanted || (isInterrupted && nowMs >= this.#retryAtMs);
    if (!this.isNegotiated || !isDue || nowMs < this.#lastMs + SPACING_MS) return false;
    this.#isWanted = false;
    this.#lastMs = nowMs;
    // The outbox keeps a signal while the node is out of reach, so another would only overtake its reply.
    this.#retryAtMs = nowMs + SIGNAL_LIFETIME_MS;
    if (this.#isOfferer) {
      this.generation++;
      this.isDescribed = false;
    }
    return true;
  }
}

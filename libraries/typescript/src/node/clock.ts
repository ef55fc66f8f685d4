// Many devices' clocks are wrong. The node refuses a token that is dated 30 s ahead, and messages expire by its time.
import { fetchAbortably } from "./fetch.ts";

/** The header `Date` has whole seconds, and may be a second old. */
const TOLERANCE_MS = 3_000;

/** A node's time, to about a second, as its answers tell it. */
export class NodeClock {
  readonly #listeners = new Set<(offsetMs: number) => void>();
  #offsetMs: number;
  #announcedOffsetMs: number;
  /** The device's clock minus the process's steady one, at the node's last answer. */
  #originMs: number | undefined;

  /** `offsetMs` is the node's time minus the device's. It holds until the node answers. */
  constructor(offsetMs = 0) {
    this.#offsetMs = offsetMs;
    this.#announcedOffsetMs = offsetMs;
  }

  /** Whether the node has told its time, and the device's clock has not jumped since. Erase nothing otherwise. */
  get isConfirmed(): boolean {
    return this.#originMs !== undefined && Math.abs(Date.now() - performance.now() - this.#originMs) < TOLERANCE_MS;
  }

  /** The node's present time. */
  now(): number {
    return this.toNodeTime(Date.now());
  }

  /** Converts a time of this device to the node's clock. */
  toNodeTime(deviceTimeMs: number): number {
    return deviceTimeMs + this.#offsetMs;
  }

  /** Calls back whenever an answer shows that the time was off. */
  watch(onCorrected: (offsetMs: number) => void): void {
    this.#listeners.add(onCorrected);
  }

  /** As `fetch`, and learns the node's time from the answer. Only for requests that no cache answers. */
  async fetch(input: RequestInfo | URL, init?: RequestInit): Promise<Response> {
    const response = await fetchAbortably(input, init);
    const nodeTimeMs = Date.parse(response.headers.get("date") ?? "");
    if (Number.isNaN(nodeTimeMs)) return response;
    this.#offsetMs = nodeTimeMs - Date.now();
    this.#originMs = Date.now() - performance.now();
    if (Math.abs(this.#offsetMs - this.#announcedOffsetMs) > TOLERANCE_MS) {
      this.#announcedOffsetMs = this.#offsetMs;
      for (const listener of this.#listeners) listener(this.#offsetMs);
    }
    return response;
  }
}

// Which operations can have no effect any more: docs/spec/sync.md#checkpoints. It mirrors libraries/Vivim.Sync/Logs.
import { ensure, toHex } from "@vivim/client/internal/protocol/encoding.ts";
import type { SyncCheckpoint } from "@vivim/client/protos/sync_pb.js";

/** An operation without its bytes. */
export type Head = { id: string; log: string; sequence: bigint; clock: bigint };

/** How far a log is covered. The clock tells a later fork from the operation that had its position. */
export type LogEnd = { sequence: bigint; clock: bigint };

/** A checkpoint, with the operation that carries it. */
export type Carried = { head: Head; checkpoint: Checkpoint };

/** The document of the operations that carry a checkpoint, and the name of their entry. */
export const CHECKPOINT = "checkpoint";

/** The largest body of such an operation. */
export const MAX_CHECKPOINT_BYTES = 480 * 1024;

/** The most logs that a checkpoint lists. */
export const MAX_LISTED_LOGS = 8_000;

const UNLISTED: LogEnd = { sequence: 0n, clock: 0n };

/** Returns 0 for none. */
export const findMax = (numbers: bigint[]): bigint => numbers.reduce((a, b) => (a > b ? a : b), 0n);

/** Shortens an id for a checkpoint's `dropped`. */
export const toFingerprint = (id: string): bigint => BigInt(`0x${id.slice(0, 16)}`);

/** Whether an operation of a log lies within that log's end. */
export const isWithin = (head: Head, end: LogEnd): boolean => head.sequence <= end.sequence && head.clock <= end.clock;

/** A device's word on which operations every replica drops. */
export class Checkpoint {
  readonly message: SyncCheckpoint;
  /** `kept` has the clocks of the covered operations that stay. */
  readonly logs = new Map<string, LogEnd & { kept: Set<bigint> }>();
  readonly #dropped: Set<bigint>;

  /** Throws Invalid. It covers only what is older than its own `ownClock`, so no two drop each other. */
  constructor(message: SyncCheckpoint, ownClock: bigint) {
    this.message = message;
    this.#dropped = new Set(message.dropped);
    ensure(message.floor < ownClock, "its checkpoint has a floor that is not before itself");
    for (const { name, sequence, clock, kept: steps } of message.logs) {
      ensure(name.length === 16, "its checkpoint has a log's name of a wrong size");
      ensure(sequence <= 2n ** 62n && clock < ownClock, "its checkpoint covers a log beyond itself");
      ensure(!this.logs.has(toHex(name)), "its checkpoint lists a log twice");
      let last = 0n;
      const kept = new Set(steps.map((step) => (last += step)));
      ensure(
        !steps.includes(0n) && last <= findMax([message.floor, clock]),
        "its checkpoint keeps an operation twice, or one that it does not cover",
      );
      this.logs.set(toHex(name), { sequence, clock, kept });
    }
  }

  findEnd(log: string): LogEnd {
    return this.logs.get(log) ?? UNLISTED;
  }

  /** Whether it decides on an operation by that one's position. */
  covers(head: Head): boolean {
    return head.clock <= this.message.floor || isWithin(head, this.findEnd(head.log));
  }

  /** Whether it drops an operation by that one's id. */
  names(id: string): boolean {
    return this.#dropped.has(toFingerprint(id));
  }

  drops(head: Head): boolean {
    return this.names(head.id) || (this.covers(head) && !this.#keeps(head.log, head.clock));
  }

  /** Whether an operation that another checkpoint keeps must go. */
  dropsKept(log: string, clock: bigint): boolean {
    return clock <= findMax([this.message.floor, this.findEnd(log).clock]) && !this.#keeps(log, clock);
  }

  #keeps(log: string, clock: bigint): boolean {
    return this.logs.get(log)?.kept.has(clock) ?? false;
  }
}

/** The checkpoints in force. What one of them drops is dead for good, so concurrent ones need no order: they add up. */
export class CheckpointSet {
  /** Without those that a later one has taken over. */
  readonly carried: Carried[];
  readonly #checkpoints: Checkpoint[];

  constructor(all: Carried[]) {
    this.carried = all.filter(({ head }) => !all.some(({ checkpoint }) => checkpoint.drops(head)));
    this.#checkpoints = this.carried.map(({ checkpoint }) => checkpoint);
  }

  /** Operations up to this clock are covered in every log. */
  get floor(): bigint {
    return findMax(this.#checkpoints.map(({ message }) => message.floor));
  }

  /** The names of the listed logs. Some may repeat. */
  listLogs(): string[] {
    return this.#checkpoints.flatMap(({ logs }) => [...logs.keys()]);
  }

  /** The fingerprints of the operations that are dropped by name. */
  listDropped(): bigint[] {
    return this.#checkpoints.flatMap(({ message }) => message.dropped);
  }

  covers(head: Head): boolean {
    return this.#checkpoints.some((checkpoint) => checkpoint.covers(head));
  }

  drops(head: Head): boolean {
    return this.#checkpoints.some((checkpoint) => checkpoint.drops(head));
  }

  /** Both numbers are 0 for a log that is not listed. */
  findEnd(log: string): LogEnd {
    const ends = this.#checkpoints.map((checkpoint) => checkpoint.findEnd(log));
    return { sequence: findMax(ends.map((end) => end.sequence)), clock: findMax(ends.map((end) => end.clock)) };
  }

  /** Finds a log's last sequence before a gap, from the replica's operations of that log. */
  findComplete(log: string, held: Head[]): bigint {
    const sequences = new Set(held.map(({ sequence }) => sequence));
    let complete = this.findEnd(log).sequence;
    while (sequences.has(complete + 1n)) complete++;
    return complete;
  }

  /** Whether a replica has all operations that are kept. */
  isHeldBy(held: Head[]): boolean {
    const positions = new Set(held.map(({ log, clock }) => `${log} ${clock}`));
    const isSettled = (log: string, clock: bigint) =>
      positions.has(`${log} ${clock}`) || this.#checkpoints.some((checkpoint) => checkpoint.dropsKept(log, clock));
    return this.#checkpoints.every(({ logs }) =>
      [...logs].every(([log, { kept }]) => [...kept].every((clock) => isSettled(log, clock))),
    );
  }

  /**
   * Whether a checkpoint drops an unsent operation that its author may never have seen. That takes a fork, or a
   * forgotten log: otherwise the covered log ends with one of the store's own `unsent` clocks.
   */
  overlooks(head: Head, unsent: ReadonlySet<bigint>): boolean {
    return this.#checkpoints.some((checkpoint) => {
      const end = checkpoint.findEnd(head.log);
      return checkpoint.drops(head) && !checkpoint.names(head.id) && !(isWithin(head, end) && unsent.has(end.clock));
    });
  }
}

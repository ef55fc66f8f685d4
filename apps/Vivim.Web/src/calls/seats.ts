// Who is in a call: docs/spec/calls.md#seats. All members read the signals in the log's order, so they agree.
import type { SealedBox } from "@vivim/client/protos/circle_pb.js";
import { type CallNegotiation, CallSignalKind } from "@vivim/client/protos/message_pb.js";

/** One stay of one device in a call. `session` is its public key, in hexadecimal. */
export type Party = { person: string; session: string };

/** A signal, with what the log has proven of it. `timeMs` is its sequence, so its sender has not chosen it. */
export type Signal = Party & {
  id: string;
  call: string;
  counter: number;
  kind: CallSignalKind;
  timeMs: number;
  expiresMs: number;
  boxes?: SealedBox[];
  /** What the box for this session holds. */
  negotiation?: CallNegotiation;
};

/** The most people in a call. Each sends its media to each other. */
export const MAX_SEATS = 4;

/** How long a signal counts. */
export const SIGNAL_LIFETIME_MS = 60_000;

/** A seat that is not renewed in this time is free. */
export const LEASE_MS = 45_000;

/** How far the clock of a conversation's home may be ahead of the node's. */
export const MAX_SKEW_MS = 30_000;

const MAX_FORMER_SESSIONS = 256;

type Seat = Party & { counter: number; renewedMs: number };

/** Whether a signal is recent by the node's clock. */
export function isFresh({ timeMs, expiresMs }: Signal, nowMs: number): boolean {
  return expiresMs > nowMs && timeMs > nowMs - SIGNAL_LIFETIME_MS && timeMs <= nowMs + MAX_SKEW_MS;
}

/** Lists who is in a call, for somebody who only looks on. */
export function listPresent(signals: Signal[], nowMs: number): Party[] {
  const seats = new Seats();
  for (const signal of signals) if (isFresh(signal, nowMs)) seats.apply(signal);
  seats.expire(nowMs);
  return seats.list();
}

/** The seats of one call. A person has at most one, and their newest session takes it over. */
export class Seats {
  readonly #seats = new Map<string, Seat>();
  readonly #former = new Set<string>();

  list(): Party[] {
    return [...this.#seats.values()].map(({ person, session }) => ({ person, session }));
  }

  holds({ person, session }: Party): boolean {
    return this.#seats.get(person)?.session === session;
  }

  /** Applies a join or a leave, and ignores other signals. Returns why it is refused, if it is. */
  apply(signal: Signal): "replayed" | "full" | undefined {
    const { person, session, counter, kind, timeMs } = signal;
    if (kind !== CallSignalKind.JOIN && kind !== CallSignalKind.LEAVE) return undefined;
    const seat = this.#seats.get(person);
    if (this.#former.has(`${person} ${session}`)) return "replayed";
    if (seat?.session === session && counter <= seat.counter) return "replayed";
    if (kind === CallSignalKind.LEAVE) return void this.vacate(signal);

    if (seat && seat.session !== session) this.vacate(seat);
    if (!seat) this.expire(timeMs);
    if (!seat && this.#seats.size >= MAX_SEATS) return "full";
    this.#seats.set(person, { person, session, counter, renewedMs: Math.max(timeMs, seat?.renewedMs ?? 0) });
    return undefined;
  }

  /** Keeps a person's seat without a signal. */
  renew(person: string, nowMs: number): void {
    const seat = this.#seats.get(person);
    if (seat) seat.renewedMs = Math.max(seat.renewedMs, nowMs);
  }

  /** Frees the seats that have not been renewed. */
  expire(nowMs: number): void {
    for (const { person, renewedMs } of this.#seats.values()) {
      if (renewedMs + LEASE_MS <= nowMs) this.#seats.delete(person);
    }
  }

  /** Ends a session for good. */
  vacate(party: Party): void {
    if (this.holds(party)) this.#seats.delete(party.person);
    const [oldest] = this.#former;
    if (oldest && this.#former.size >= MAX_FORMER_SESSIONS) this.#former.delete(oldest);
    this.#former.add(`${party.person} ${party.session}`);
  }
}

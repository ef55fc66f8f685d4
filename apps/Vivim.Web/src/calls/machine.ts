// One device's stay in a call: docs/spec/calls.md. It has no clock, network or media, and returns what to do.
import { Invalid } from "@vivim/client/internal/protocol/encoding.ts";
import { type CallNegotiation, CallOutcome, CallSignalKind } from "@vivim/client/protos/message_pb.js";
import { MAX_CANDIDATES, readFingerprint, validateNegotiation } from "./negotiation.ts";
import { Restarts } from "./restarts.ts";
import { RING_MS } from "./ringing.ts";
import { isFresh, type Party, Seats, type Signal, SIGNAL_LIFETIME_MS } from "./seats.ts";

/**
 * Why a connection has ended: the other side has left, has sent no description, was never reached, can no longer be
 * reached, or has a wrong certificate.
 */
export type Loss = "over" | "unresponsive" | "unconnectable" | "lost" | "unproven";

/** Why a stay has ended. "unsent" means that its join has not reached the conversation. */
export type Ending = Loss | "left" | "unanswered" | "declined" | "full" | "moved" | "removed" | "unsent";

/** Why a signal has no effect. */
export type Refusal = "other-call" | "stranger" | "stale" | "replayed" | "full" | "other-session" | "malformed";

/** What the browser says of a connection. "failed" means that it has refused a description. */
export type PathEvent = "connected" | "interrupted" | "closed" | "failed" | "unproven";

/** Another person in the call. `deadlineMs` is when a connection that does not work is given up. */
export type Peer = Party & {
  state: "connecting" | "connected" | "interrupted" | "closing" | Loss;
  deadlineMs: number;
  /** The counter of their last negotiation, or 0 before their description. */
  counter: number;
  /** How many they have named since their last description. */
  candidates: number;
  fingerprint?: string;
  restarts: Restarts;
};

/** What the machine asks of its device. */
export type Effect =
  | { kind: "join" }
  | { kind: "open"; peer: Party; isOfferer: boolean }
  | { kind: "negotiate"; person: string; negotiation: CallNegotiation }
  | { kind: "restart"; person: string; generation: number }
  | { kind: "close"; person: string }
  | { kind: "report"; outcome: CallOutcome; durationS: number }
  | { kind: "refuse"; signal: Signal; reason: Refusal }
  | { kind: "end"; ending: Ending };

/** The facts of a stay. `isCaller` is true if it has begun the call. */
export type Stay = { call: string; self: Party; isCaller: boolean; startMs: number };

const RENEW_MS = 15_000;
const CONNECT_MS = 28_000;

/** A description passes through two outboxes and the log, which takes a busy device a while. */
const DESCRIPTION_MS = 45_000;

/** A device may be offline for as long as the signals of its restarts last. */
const INTERRUPTED_MS = SIGNAL_LIFETIME_MS;

/** A person who moves to another device closes the old connection, perhaps before their new join has been read. */
const CLOSING_MS = 5_000;

/** An answer in the last second of the ringing still has to travel. */
const ANSWER_GRACE_MS = 5_000;

const LOSSES: Partial<Record<Peer["state"], Loss>> = {
  connecting: "unconnectable",
  connected: "lost",
  interrupted: "lost",
  closing: "over",
};

/** Whether a connection works, or still may. */
export const isOpen = ({ state }: Peer): boolean => state in LOSSES;

/** The state of a stay. After the effect "end", it asks for nothing more. */
export class CallMachine {
  readonly #stay: Stay;
  readonly #seats = new Seats();
  readonly #peers = new Map<string, Peer>();
  readonly #declined = new Set<string>();
  #members: string[] = [];
  #effects: Effect[] = [];
  #renewAtMs = 0;
  #connectedMs: number | undefined;
  #lastLoss: Loss | undefined;
  #hasBeenSeated = false;
  #hasEnded = false;

  constructor(stay: Stay) {
    this.#stay = stay;
  }

  get peers(): Peer[] {
    return [...this.#peers.values()].map((peer) => ({ ...peer }));
  }

  /** When the first connection was made. */
  get connectedMs(): number | undefined {
    return this.#connectedMs;
  }

  /** Takes new signals in the log's order, and the conversation's present members. */
  receive(signals: Signal[], members: string[], nowMs: number): Effect[] {
    return this.#step(nowMs, () => {
      this.#members = members;
      if (!members.includes(this.#stay.self.person)) return this.#end("removed", nowMs);
      for (const party of this.#seats.list()) if (!members.includes(party.person)) this.#seats.vacate(party);
      const admitted = signals.filter((signal) => this.#check(signal, this.#admit(signal, nowMs)));
      // Seats come first, because two people at different operators write to two logs.
      for (const signal of admitted) this.#check(signal, this.#seat(signal, nowMs));
      this.#matchPeersToSeats(nowMs);
      for (const signal of admitted.filter(({ kind }) => kind === CallSignalKind.NEGOTIATE)) {
        this.#check(signal, this.#negotiate(signal, nowMs));
      }
    });
  }

  /** Takes news of the connection to a person. */
  changePath(person: string, event: PathEvent, nowMs: number): Effect[] {
    return this.#step(nowMs, () => {
      const peer = this.#peers.get(person);
      if (!peer || !isOpen(peer) || peer.state === "closing") return;
      if (event === "failed" || event === "unproven") return this.#drop(peer, event === "unproven" ? event : undefined);
      if (event === "connected") return this.#connect(peer, nowMs);
      if (event === "closed" && peer.state !== "connecting") {
        Object.assign(peer, { state: "closing", deadlineMs: nowMs + CLOSING_MS });
      } else if (peer.state === "connected") {
        Object.assign(peer, { state: "interrupted", deadlineMs: nowMs + INTERRUPTED_MS });
      }
    });
  }

  /** Takes the news that this device is on another network, where its candidates are of no use. */
  changeNetwork(nowMs: number): Effect[] {
    return this.#step(nowMs, () => this.#peers.forEach(({ restarts }) => restarts.want()));
  }

  /** Lets time pass. Call it at the start, and then every second. */
  tick(nowMs: number): Effect[] {
    return this.#step(nowMs, () => {
      if (nowMs < this.#renewAtMs) return;
      this.#renewAtMs = nowMs + RENEW_MS;
      this.#effects.push({ kind: "join" });
    });
  }

  leave(nowMs: number): Effect[] {
    return this.#step(nowMs, () => this.#end("left", nowMs));
  }

  #step(nowMs: number, change: () => void): Effect[] {
    if (this.#hasEnded) return [];
    // Media needs no node, so a seat stays while its connection works, or still may.
    this.#seats.renew(this.#stay.self.person, nowMs);
    for (const peer of this.#peers.values()) if (isOpen(peer)) this.#seats.renew(peer.person, nowMs);
    change();
    this.#seats.expire(nowMs);
    this.#matchPeersToSeats(nowMs);
    for (const peer of this.#peers.values()) {
      if (!isOpen(peer)) continue;
      if (nowMs < peer.deadlineMs) this.#restartIfDue(peer, nowMs);
      else this.#drop(peer, peer.state === "connecting" && peer.counter === 0 ? "unresponsive" : undefined);
    }
    const ending = this.#findEnding(nowMs);
    if (ending) this.#end(ending, nowMs);
    return this.#effects.splice(0);
  }

  #restartIfDue({ person, state, restarts }: Peer, nowMs: number): void {
    if (state === "closing" || !restarts.tryBegin(state === "interrupted", nowMs)) return;
    this.#effects.push({ kind: "restart", person, generation: restarts.generation });
  }

  #check(signal: Signal, reason: Refusal | undefined): boolean {
    if (reason && !this.#hasEnded) this.#effects.push({ kind: "refuse", signal, reason });
    return !reason;
  }

  #admit(signal: Signal, nowMs: number): Refusal | undefined {
    if (signal.call !== this.#stay.call) return "other-call";
    if (!this.#members.includes(signal.person)) return "stranger";
    if (!signal.kind || !(signal.kind in CallSignalKind) || signal.counter < 1) return "malformed";
    return isFresh(signal, nowMs) ? undefined : "stale";
  }

  #seat(signal: Signal, nowMs: number): Refusal | undefined {
    const { self } = this.#stay;
    if (signal.kind === CallSignalKind.DECLINE || signal.kind === CallSignalKind.LEAVE)
      this.#declined.add(signal.person);
    const refusal = this.#seats.apply(signal);
    if (refusal === "full" && signal.person === self.person && signal.session === self.session)
      this.#end("full", nowMs);
    this.#hasBeenSeated ||= this.#seats.holds(self);
    return refusal;
  }

  #matchPeersToSeats(nowMs: number): void {
    const { self } = this.#stay;
    if (this.#hasEnded || !this.#seats.holds(self)) return;
    for (const peer of this.#peers.values()) {
      if (this.#seats.holds(peer)) continue;
      // Somebody who leaves after a long wait has given up on the same path as this side.
      const hasWaited = peer.counter > 0 && nowMs >= peer.deadlineMs - CONNECT_MS / 2;
      if (isOpen(peer)) this.#drop(peer, hasWaited ? undefined : "over");
      this.#peers.delete(peer.person);
    }
    for (const party of this.#seats.list()) {
      if (party.person === self.person || this.#peers.has(party.person)) continue;
      const deadlineMs = nowMs + DESCRIPTION_MS;
      const isOfferer = this.#isOfferer(party);
      const progress = { counter: 0, candidates: 0, restarts: new Restarts(isOfferer) };
      this.#peers.set(party.person, { ...party, state: "connecting", deadlineMs, ...progress });
      this.#effects.push({ kind: "open", peer: party, isOfferer });
    }
  }

  #isOfferer({ person }: Party): boolean {
    return this.#stay.self.person < person;
  }

  #negotiate({ person, session, counter, negotiation }: Signal, nowMs: number): Refusal | undefined {
    const peer = this.#peers.get(person);
    if (this.#hasEnded || !negotiation || peer?.session !== session || !isOpen(peer)) return "other-session";
    if (counter <= peer.counter) return "replayed";
    const refusal = this.#checkOrder(peer, negotiation) ?? checkContent(peer, negotiation);
    if (refusal) return refusal;
    const { description, candidates, generation, wantsRestart } = negotiation;
    if (description.case) {
      // The path can be tried only from now on.
      if (peer.counter === 0 && peer.state === "connecting") peer.deadlineMs = nowMs + CONNECT_MS;
      peer.restarts.describe(generation, nowMs);
      peer.fingerprint = readFingerprint(description.value);
      peer.candidates = 0;
    }
    peer.counter = counter;
    peer.candidates += candidates.length;
    if (wantsRestart && this.#isOfferer(peer)) peer.restarts.want();
    this.#effects.push({ kind: "negotiate", person, negotiation });
    return undefined;
  }

  /** Each generation begins with one description, and only an offer begins a later one. */
  #checkOrder(peer: Peer, { description, generation }: CallNegotiation): Refusal | undefined {
    const { restarts } = peer;
    if (generation < restarts.generation) return "stale";
    if (generation > restarts.generation) {
      return restarts.isNegotiated && !this.#isOfferer(peer) && description.case === "offer" ? undefined : "malformed";
    }
    if (restarts.isDescribed) return description.case ? "replayed" : undefined;
    return description.case === (this.#isOfferer(peer) ? "answer" : "offer") ? undefined : "malformed";
  }

  #connect(peer: Peer, nowMs: number): void {
    Object.assign(peer, { state: "connected", deadlineMs: Infinity });
    if (this.#connectedMs !== undefined) return;
    this.#connectedMs = nowMs;
    // Without this, a call whose tabs are all closed at once would read as missed.
    if (!this.#stay.isCaller) this.#effects.push({ kind: "report", outcome: CallOutcome.ANSWERED, durationS: 0 });
  }

  #drop(peer: Peer, loss = LOSSES[peer.state] ?? "over"): void {
    peer.state = this.#lastLoss = loss;
    this.#effects.push({ kind: "close", person: peer.person });
  }

  #findEnding(nowMs: number): Ending | undefined {
    const { self, isCaller, startMs } = this.#stay;
    if (!this.#hasBeenSeated) return nowMs >= startMs + CONNECT_MS ? "unsent" : undefined;
    if (!this.#seats.holds(self)) return "moved";
    if ([...this.#peers.values()].some(isOpen)) return undefined;
    if (this.#lastLoss || !isCaller) return this.#lastLoss ?? "over";
    if (this.#members.every((person) => person === self.person || this.#declined.has(person))) return "declined";
    return nowMs >= startMs + RING_MS + ANSWER_GRACE_MS ? "unanswered" : undefined;
  }

  #end(ending: Ending, nowMs: number): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    const hasMet = this.#peers.size > 0 || this.#lastLoss !== undefined;
    for (const peer of this.#peers.values()) if (isOpen(peer)) this.#drop(peer, "over");
    this.#effects.push({ kind: "end", ending });
    if (ending === "removed" || !(hasMet || ending === "declined")) return;
    const durationS = Math.max(0, Math.round((nowMs - (this.#connectedMs ?? nowMs)) / 1_000));
    this.#effects.push({ kind: "report", outcome: hasMet ? CallOutcome.ANSWERED : CallOutcome.DECLINED, durationS });
  }
}

/** A restart keeps the certificate, so the first fingerprint can never be replaced. */
function checkContent(peer: Peer, negotiation: CallNegotiation): Refusal | undefined {
  const { description, candidates } = negotiation;
  try {
    validateNegotiation(negotiation);
  } catch (error) {
    if (error instanceof Invalid) return "malformed";
    throw error;
  }
  if (!description.case) return peer.candidates + candidates.length > MAX_CANDIDATES ? "malformed" : undefined;
  return peer.fingerprint && peer.fingerprint !== readFingerprint(description.value) ? "malformed" : undefined;
}

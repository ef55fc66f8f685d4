import type { Roster } from "../../gen/vivim/v1/circle_pb.js";
import { equal, fromHex, Invalid, toHex } from "../../protocol/encoding.ts";
import { changesRoster, type Entry } from "./entry.ts";
import { applyEntry } from "./roster.ts";

const MAX_CACHED = 64;

/** The roster's hash after a creation or a change. */
export function hashAfter({ id, body }: Entry): Uint8Array {
  return body.content.case === "create" ? fromHex(body.circle) : id;
}

/**
 * The creation and the changes of one circle, by the hash that each gives the roster. They form a chain, until a home
 * that was restored takes a second change of one roster.
 */
export class RosterTree {
  readonly #entries = new Map<string, Entry>();
  readonly #cached = new Map<Entry, Roster>();

  /** Adds a creation or a change, and ignores any other entry. Returns whether it is new. */
  add(entry: Entry): boolean {
    const key = toHex(hashAfter(entry));
    if (!changesRoster(entry.body) || this.#entries.has(key)) return false;
    this.#entries.set(key, entry);
    return true;
  }

  /** Lists the entries that lead to a roster, newest first, as far as they are known. */
  *trace(hash: Uint8Array): Generator<Entry> {
    for (let entry = this.#entries.get(toHex(hash)); entry; entry = this.#entries.get(toHex(entry.body.rosterHash))) {
      yield entry;
      if (entry.body.content.case === "create") return;
    }
  }

  /** Whether a roster is another one, or has come from it. The journal need not have that one's own entry. */
  leadsFrom(hash: Uint8Array, ancestor: Uint8Array): boolean {
    if (equal(hash, ancestor)) return true;
    for (const { body } of this.trace(hash)) if (equal(body.rosterHash, ancestor)) return true;
    return false;
  }

  /** Whether a roster is another known one, or has come from it. */
  descends(hash: Uint8Array, ancestor: Uint8Array): boolean {
    for (const entry of this.trace(hash)) if (equal(hashAfter(entry), ancestor)) return true;
    return false;
  }

  /** Derives a roster, unless an entry on the way is missing or breaks the rules. Do not change it. */
  find(hash: Uint8Array): Roster | undefined {
    let roster: Roster | undefined;
    const path: Entry[] = [];
    for (const entry of this.trace(hash)) {
      roster = this.#cached.get(entry);
      if (roster) break;
      path.push(entry);
    }
    try {
      for (const entry of path.toReversed()) roster = applyEntry(roster, entry);
    } catch (error) {
      if (error instanceof Invalid) return undefined;
      throw error;
    }
    if (this.#cached.size >= MAX_CACHED) this.#cached.clear();
    if (roster && path[0]) this.#cached.set(path[0], roster);
    return roster;
  }
}

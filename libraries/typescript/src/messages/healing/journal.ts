import { create } from "@bufbuild/protobuf";
import { CircleKind, EntryBodySchema, type Roster, SignedEntrySchema } from "../../gen/vivim/v1/circle_pb.js";
import type { NodeClock } from "../../node/clock.ts";
import { fromHex, toHex } from "../../protocol/encoding.ts";
import { EMPTY, parse } from "../bytes.ts";
import { changesRoster, type Entry, isNamed, type Logged } from "../circles/entry.ts";
import { hashAfter, RosterTree } from "../circles/roster-tree.ts";
import { getConversation } from "../circles/roster.ts";
import type { Change, Database } from "../database.ts";
import { findCarried, isErased } from "../events/table.ts";
import type { Staging } from "../store.ts";
import { addToJournal, listLasting } from "../tables/journal.ts";
import { addWithdrawal } from "../tables/withdrawals.ts";

/** As long as a node keeps a message by default. */
const KEEP_MS = 90 * 86_400_000;

/** The sequence before which journals have no messages. */
export function findOldest(clock: NodeClock): bigint {
  return BigInt(Math.max(clock.toNodeTime(Date.now()) - KEEP_MS, 0)) * 1_000n;
}

/** One circle's part of the journal, with what an operation has only staged so far. */
export class Journal {
  readonly #database: Database;
  readonly #circle: string;
  readonly #staged = new Set<string>();
  readonly #rosterHashes = new Map<bigint, Uint8Array>();
  #rosters: Promise<RosterTree> | undefined;

  constructor(database: Database, circle: string) {
    this.#database = database;
    this.#circle = circle;
  }

  /** Returns all rosters that the device has verified. */
  getRosters(): Promise<RosterTree> {
    this.#rosters ??= this.#loadRosters();
    return this.#rosters;
  }

  async contains(entry: Entry): Promise<boolean> {
    const id = toHex(entry.id);
    return this.#staged.has(id) || (await this.#database.getKey("journal", id)) !== undefined;
  }

  /** Stages an entry. An archive is filled again from the events, and a notice is built anew. */
  async add({ self, staging }: { self: string; staging: Staging }, logged: Logged, roster: Roster): Promise<void> {
    const { id, body, signed, sequence } = logged;
    if (roster.terms?.kind === CircleKind.ARCHIVE || roster.terms?.kind === CircleKind.NOTICES) return;
    this.#staged.add(toHex(id));
    if (changesRoster(body) && (await this.getRosters()).add(logged)) this.#rosterHashes.set(sequence, roster.hash);
    const conversation = getConversation(roster, self);
    const change: Change = async (transaction) => {
      const carried = await findCarried(transaction, { conversation, sender: body.sender, sequence });
      const isDeleted = carried !== undefined && isErased(carried);
      await addToJournal(transaction, logged, conversation, isDeleted ? EMPTY : signed.payload);
      // A restore may have brought the payload back.
      if (isDeleted && signed.payload.length > 0) {
        await addWithdrawal(transaction, { circle: body.circle, sequence, sender: body.sender });
      }
    };
    staging.add(change, toHex(id), sequence);
  }

  /** Returns the roster that an entry names, or for a restored packet at least that of its time. */
  async findRoster({ body, sequence, isRestored }: Logged): Promise<Roster | undefined> {
    const rosters = await this.getRosters();
    const named = rosters.find(body.rosterHash);
    if (named || body.content.case !== "packet" || !isRestored) return named;
    let latest = 0n;
    for (const one of this.#rosterHashes.keys()) if (one < sequence && one > latest) latest = one;
    const earlier = rosters.find(this.#rosterHashes.get(latest) ?? EMPTY);
    return isNamed(earlier?.terms?.kind) ? earlier : undefined;
  }

  async #loadRosters(): Promise<RosterTree> {
    const tree = new RosterTree();
    for (const row of await listLasting(this.#database, this.#circle)) {
      const signed = create(SignedEntrySchema, row.entry);
      const entry = { id: fromHex(row.id), body: parse(EntryBodySchema, signed.body), signed };
      if (tree.add(entry)) this.#rosterHashes.set(row.sequence, hashAfter(entry));
    }
    return tree;
  }
}

// Fetches the pages of a log, and checks the form and the signatures of their entries.
import type { LoggedEntry } from "../../gen/vivim/v1/circle_pb.js";
import type { ReadEntriesResponse } from "../../gen/vivim/v1/messaging_pb.js";
import { ensure } from "../../protocol/encoding.ts";
import { MAX_SEQUENCE } from "../events/rules.ts";
import { reasonOf } from "../failures.ts";
import { type Logged, verifyEntry } from "./entry.ts";
import type { LocalCircle } from "./local-circle.ts";
import type { Session } from "./session.ts";

/** Undefined if the node has no such circle for this person. */
export type Page = ReadEntriesResponse | undefined;

const MAX_KEPT_BYTES = 32 * 1024 * 1024;

/** The pages that an operation has fetched ahead of its cursors. Each serves once. */
export class PageCache {
  readonly #pages = new Map<string, ReadEntriesResponse>();
  #bytes = 0;

  /** Keeps a page if there is room. */
  keep({ id }: LocalCircle, after: bigint, page: ReadEntriesResponse): void {
    this.#bytes += page.entries.reduce((sum, entry) => sum + sizeOf(entry), 0);
    if (this.#bytes <= MAX_KEPT_BYTES) this.#pages.set(`${id} ${after}`, page);
  }

  take({ id }: LocalCircle, after: bigint): Page {
    const page = this.#pages.get(`${id} ${after}`);
    this.#pages.delete(`${id} ${after}`);
    return page;
  }

  clear(): void {
    this.#pages.clear();
    this.#bytes = 0;
  }
}

/** The bytes of an entry's body and payload. */
export function sizeOf({ entry }: LoggedEntry): number {
  return entry ? entry.body.length + entry.payload.length : 0;
}

/** Returns the entries after a sequence. */
export async function readPage(
  session: Session,
  circle: LocalCircle,
  after: bigint,
  sinceInvitation = false,
): Promise<Page> {
  const kept = sinceInvitation ? undefined : session.pages.take(circle, after);
  if (kept) return kept;
  const anchor = after === circle.state.cursor ? circle.state.anchor : 0n;
  try {
    return await session.device.messaging.readEntries({
      circle: circle.id,
      after,
      anchor,
      sinceInvitation,
      withHealing: true,
      withReleases: true,
    });
  } catch (error) {
    if (reasonOf(error) === "CIRCLE_UNKNOWN") return undefined;
    throw error;
  }
}

/** Leaves out each invalid entry with a warning, and loads the keys of the others' senders. */
export async function verifyEntries(session: Session, circle: LocalCircle, logged: LoggedEntry[]): Promise<Logged[]> {
  const checked = await Promise.all(
    logged.map((entry) => session.check(() => verifyLogged(session.device.chainId, circle, entry))),
  );
  const entries = checked.filter((entry) => entry !== undefined);
  await session.chain.loadMissing(entries.map(({ body }) => body.sender));
  return entries;
}

async function verifyLogged(chainId: string, { id }: LocalCircle, logged: LoggedEntry): Promise<Logged> {
  const { sequence: position, originalSequence, isPruned, stamp } = logged;
  const entry = await verifyEntry(chainId, logged.entry);
  ensure(entry.body.circle === id, "it belongs to another circle");
  ensure(position <= MAX_SEQUENCE, "its sequence is no time");
  ensure(originalSequence <= position, "it is restored before its time");
  const isRestored = originalSequence > 0n;
  return { ...entry, position, sequence: originalSequence || position, isRestored, isPruned, stamp };
}

// Fetches the pages of a log, and checks the form and the signatures of their entries.
import { create } from "@bufbuild/protobuf";
import type { LoggedEntry } from "../../gen/vivim/v1/circle_pb.js";
import {
  type ReadEntriesRequest,
  ReadEntriesRequestSchema,
  type ReadEntriesResponse,
} from "../../gen/vivim/v1/messaging_pb.js";
import { ensure } from "../../protocol/encoding.ts";
import { MAX_SEQUENCE } from "../events/rules.ts";
import { reasonOf } from "../failures.ts";
import { type Logged, verifyEntry } from "./entry.ts";
import type { LocalCircle } from "./local-circle.ts";
import type { Session } from "./session.ts";

/** Undefined if the node has no such circle for this person. */
export type Page = ReadEntriesResponse | undefined;

/** Returns the request for the entries after a sequence. */
export function askForPage({ id, state }: LocalCircle, after: bigint): ReadEntriesRequest {
  const anchor = after === state.cursor ? state.anchor : 0n;
  const flags = { withHealing: true, withReleases: true, withBlockedVotes: true };
  return create(ReadEntriesRequestSchema, { circle: id, after, anchor, ...flags });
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
  try {
    return await session.device.messaging.readEntries({ ...askForPage(circle, after), sinceInvitation });
  } catch (error) {
    if (reasonOf(error) === "CIRCLE_UNKNOWN") return undefined;
    throw error;
  }
}

/** Leaves out each invalid entry with a warning, and loads the keys of the others' senders. */
export async function verifyEntries(session: Session, circle: LocalCircle, logged: LoggedEntry[]): Promise<Logged[]> {
  const checked = await Promise.all(
    logged.map((entry) =>
      session.check(circle, entry.sequence, () => verifyLogged(session.device.chainId, circle, entry)),
    ),
  );
  const entries = checked.filter((entry) => entry !== undefined);
  await session.chain.loadMissing(entries.map(({ body }) => body.sender));
  return entries;
}

async function verifyLogged(chainId: string, { id }: LocalCircle, logged: LoggedEntry): Promise<Logged> {
  const { sequence: position, originalSequence, isPruned, isBlocked, stamp } = logged;
  const entry = await verifyEntry(chainId, logged.entry);
  ensure(entry.body.circle === id, "it belongs to another circle");
  ensure(position <= MAX_SEQUENCE, "its sequence is no time");
  ensure(originalSequence <= position, "it is restored before its time");
  const isRestored = originalSequence > 0n;
  return { ...entry, position, sequence: originalSequence || position, isRestored, isPruned, isBlocked, stamp };
}

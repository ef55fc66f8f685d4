// Follows a circle's log, and trusts no entry because a node has sent it: docs/spec/messages.md#reading.
import { CircleKind, CircleRole } from "../../gen/vivim/v1/circle_pb.js";
import type { ReadEntriesResponse } from "../../gen/vivim/v1/messaging_pb.js";
import { ensure, equal, Invalid } from "../../protocol/encoding.ts";
import { type CircleState, Stage } from "../database.ts";
import { MAX_SEQUENCE } from "../events/rules.ts";
import { describeChange } from "../events/system-messages.ts";
import { reasonOf, Refusal } from "../failures.ts";
import { messaging } from "../service.ts";
import { beginsEpoch, changesRoster, type Entry, getSource, isNamed, lacksPayload, verifyEntry } from "./entry.ts";
import { followGrants } from "./granted-keys.ts";
import { followPacket } from "./group-follower.ts";
import type { LocalCircle } from "./local-circle.ts";
import { noteHolders, readPayload, type Verified } from "./payload-reader.ts";
import { complete } from "./pending-entries.ts";
import { applyEntry, roleOf } from "./roster.ts";
import type { Session } from "./session.ts";

/** The reason when the key that has changed a roster cannot be proven. */
export const ROSTER_UNPROVEN = "ROSTER_UNPROVEN";

/** Twice what a node remembers. MLS and the ids of events still stop the replay of a forgotten one. */
const MAX_COUNTERS = 4_000;

type Logged = Entry & { sequence: bigint; isPruned: boolean };

/** Reads up to the head, a page at a time. Returns false if the node has no such circle for this person. */
export async function readLog(session: Session, circle: LocalCircle): Promise<boolean> {
  const { state } = circle;
  for (;;) {
    const before = state.cursor;
    const page = await readPage(circle, before);
    if (!page) return false;
    for (const entry of await decodePage(session, circle, page)) {
      if (entry.sequence <= state.cursor) {
        refuse(session, "it is out of order");
        continue;
      }
      await apply(session, circle, entry);
      state.cursor = entry.sequence;
    }

    if (page.next > state.cursor) state.cursor = page.next;
    const isAtHead = !page.hasMore || state.cursor === before;
    const hasMissedCommit = isAtHead && page.epoch !== state.epoch;
    if (hasMissedCommit) {
      circle.loseGroup();
      state.epoch = page.epoch;
    }
    if (state.cursor > before || hasMissedCommit) await session.save(circle);
    if (isAtHead) return true;
  }
}

/** Notes a gap for each message between the person's invitation and their joining. */
export async function readBacklog(session: Session, circle: LocalCircle): Promise<void> {
  const { backlog = [] } = circle.state;
  for (let range = backlog[0]; range; range = backlog[0]) {
    const page = await readPage(circle, range.after, true);
    for (const entry of page ? await decodePage(session, circle, page) : []) {
      const { body, sequence, signed, isPruned } = entry;
      const isMessage = body.content.case === "packet" && (isPruned || signed.payload.length > 0);
      if (!isMessage || sequence <= range.after || sequence >= range.before) continue;
      const standing = await session.chain.verify(body.sender, body.key, body.height);
      if (standing) session.noteUnreadable(circle, { ...entry, standing });
    }
    if (page?.hasMore && page.next > range.after && page.next < range.before) range.after = page.next;
    else backlog.shift();
    await session.save(circle);
  }
}

/** Opens an archive's earlier entries again, after this device has learned a key. */
export async function rereadArchive(session: Session, circle: LocalCircle): Promise<void> {
  circle.state.hasLockedEntries = false;
  for (let after = 0n; ;) {
    const page = await readPage(circle, after);
    if (!page || page.next <= after) break;
    after = page.next;
    for (const entry of await decodePage(session, circle, page)) {
      const { sender, key, height } = entry.body;
      const standing = sender === session.self && (await session.chain.verify(sender, key, height));
      if (standing) await tryReadPayload(session, circle, { ...entry, standing });
    }
    await session.staging.commit();
  }
  await session.save(circle);
}

async function readPage(
  { id }: LocalCircle,
  after: bigint,
  sinceInvitation = false,
): Promise<ReadEntriesResponse | undefined> {
  try {
    return await messaging.readEntries({ circle: id, after, sinceInvitation });
  } catch (error) {
    if (reasonOf(error) === "CIRCLE_UNKNOWN") return undefined;
    throw error;
  }
}

async function decodePage(session: Session, circle: LocalCircle, page: ReadEntriesResponse): Promise<Logged[]> {
  const entries: Logged[] = [];
  for (const { sequence, entry: signed, isPruned } of page.entries) {
    await tolerate(session, async () => {
      const entry = verifyEntry(signed);
      ensure(entry.body.circle === circle.id, "it belongs to another circle");
      ensure(sequence <= MAX_SEQUENCE, "its sequence is no time");
      entries.push({ ...entry, sequence, isPruned });
    });
  }
  await session.chain.loadMissing(entries.map(({ body }) => body.sender));
  return entries;
}

async function apply(session: Session, circle: LocalCircle, logged: Logged): Promise<void> {
  const { state } = circle;
  const { body, sequence } = logged;
  const source = getSource(body);
  if (body.counter <= (state.counters.get(source) ?? 0n)) return refuse(session, "it is replayed, or out of order");
  const standing = await session.chain.verify(body.sender, body.key, body.height);
  if (!standing) {
    const problem = `${body.key} is no key of ${body.sender}`;
    // Nothing that follows could be checked, and another node may have the proof.
    if (changesRoster(body)) throw new Refusal(ROSTER_UNPROVEN, `Its members cannot be verified: ${problem}.`);
    return refuse(session, problem);
  }

  const entry = { ...logged, standing };
  if (!(await tolerate(session, async () => applyToRoster(session, circle, entry)))) return;
  const [oldest] = state.counters.keys();
  if (oldest && state.counters.size >= MAX_COUNTERS) state.counters.delete(oldest);
  state.counters.set(source, body.counter);
  if (state.pending?.request.entry && equal(state.pending.request.entry.body, entry.signed.body)) {
    complete(session, circle, state.pending, sequence);
  } else {
    if (isOfThisInstallation(session, logged)) await session.installation.renew();
    if (circle.kind === CircleKind.FRIENDS) await tolerate(session, async () => followGrants(state, entry));
    if (body.content.case === "packet") await followPacket(session, circle, body, body.content.value, sequence);
    if (body.content.case === "grant" && !entry.standing.isAgent) noteHolders(session, circle, body.content.value);
    await tryReadPayload(session, circle, entry);
    const isMissing = logged.isPruned && lacksPayload(logged);
    if (isMissing && body.content.case === "packet" && circle.kind !== CircleKind.ARCHIVE) {
      session.noteUnreadable(circle, entry);
    }
  }
  if (beginsEpoch(body)) state.epoch = sequence;
}

/** If this store has not written such an entry, it is a copy, or was restored from a backup. */
function isOfThisInstallation({ key, installation }: Session, { body }: Entry): boolean {
  // A notice that this store has given up may still arrive.
  if (body.content.case === "notice" && body.counter <= installation.state.counter) return false;
  return body.key === key && equal(body.installation, installation.id);
}

function applyToRoster(session: Session, circle: LocalCircle, entry: Verified): void {
  const { state } = circle;
  const next = applyEntry(state.roster, entry);
  // A home that has lost a direct circle takes its creation again.
  if (entry.body.content.case === "create" && state.roster) return;
  ensure(next.terms?.kind !== CircleKind.ARCHIVE || next.creator === session.self, "it is another person's archive");
  const wasInvited = state.roster !== undefined && roleOf(state.roster, session.self) === CircleRole.INVITED;
  state.roster = next;
  if (!changesRoster(entry.body) || !isNamed(circle.kind)) return;
  session.add(describeChange(entry), Stage.archived);
  const role = roleOf(next, session.self);
  followInvitation(state, wasInvited, role, entry.sequence);
  if (role >= CircleRole.MEMBER) return;
  circle.group = undefined;
  state.needsRestart = false;
}

function followInvitation(state: CircleState, wasInvited: boolean, role: CircleRole, sequence: bigint): void {
  if (role === CircleRole.INVITED) {
    if (!wasInvited) state.invited = sequence;
    return;
  }
  if (role >= CircleRole.MEMBER && wasInvited) {
    state.backlog ??= [];
    // An older app has stored no sequence. The node then decides where the stretch begins.
    state.backlog.push({ after: state.invited ?? 0n, before: sequence });
  }
  state.invited = undefined;
}

async function tryReadPayload(session: Session, circle: LocalCircle, entry: Verified): Promise<void> {
  if (entry.signed.payload.length > 0) await tolerate(session, () => readPayload(session, circle, entry));
}

/** Returns false if the step has refused its entry. */
async function tolerate(session: Session, step: () => Promise<void>): Promise<boolean> {
  try {
    await step();
    return true;
  } catch (error) {
    if (!(error instanceof Invalid)) throw error;
    refuse(session, error.message);
    return false;
  }
}

function refuse(session: Session, problem: string): void {
  session.warnings.push(`A message is refused: ${problem}.`);
}

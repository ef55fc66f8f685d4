// Changes who is in a circle. The next message brings the MLS group into line.
import { CircleRole, RosterAction, type RosterChange } from "../../gen/vivim/v1/circle_pb.js";
import type { PublicCircle } from "../../gen/vivim/v1/messaging_pb.js";
import { Refusal } from "../../node/errors.ts";
import { equal } from "../../protocol/encoding.ts";
import type { MessageDevice } from "../device.ts";
import { reasonOf } from "../failures.ts";
import { tryAtHome } from "../healing/absent-homes.ts";
import { findNextChange } from "../healing/roster-merge.ts";
import { draftSuccessor, linkAll, listVerified } from "../healing/successors.ts";
import { loadAddressees } from "../keys/directory.ts";
import { deriveCircleId, isName, isNamed, MAX_NAME_LENGTH, MAX_PERSONS } from "./entry.ts";
import { releaseOwner } from "./erased-members.ts";
import type { LocalCircle } from "./local-circle.ts";
import { append, type Draft, openCircle, settle } from "./log-writer.ts";
import { abandon, isAccepted } from "./pending-entries.ts";
import { isInRoster, roleOf } from "./roster.ts";
import type { Session } from "./session.ts";

/** Why somebody whose device has them in the roster can neither read nor write. */
export const SHUT_OUT =
  "This circle's operator has lost that you are in it. An admin must invite you again, or its owner must move it.";

/** Bounds one turn of a merge, whatever the node shows. */
const MAX_MERGE_STEPS = 2 * MAX_PERSONS;

const OUTDATED = "MERGE_OUTDATED";

/** Whether the node's description of a public circle is that of its id. */
export function isGenuine({ circle, terms, creator }: PublicCircle): boolean {
  return terms !== undefined && deriveCircleId(terms, creator) === circle;
}

/** Refuses a person whom the chain does not know. */
export async function requireRegistered({ chain }: Session, persons: string[]): Promise<void> {
  const unknown = await chain.findUnregistered(persons);
  if (unknown) throw new Refusal("DID_UNKNOWN", `Nobody on this chain has the DID ${unknown}.`);
}

/** Appends a change, and returns once the log shows it. Leaving works also while the home is away. */
export async function changeRoster(session: Session, id: string, change: RosterChange): Promise<void> {
  const circle = await session.getNewest(id);
  const { state } = circle;
  try {
    await appendChange(session, circle, change);
    requireEcho(circle);
  } catch (error) {
    const isAway = ["HOME_UNREACHABLE", "CIRCLE_UNKNOWN"].includes(reasonOf(error) ?? "");
    if (!isAway || change.action !== RosterAction.LEAVE || !isInRoster(state.roster, session.self)) throw error;
    // The home learns of it if it ever returns.
    state.isLeaving = true;
    if (state.pending?.event && !isAccepted(state.pending)) abandon(circle);
    await session.save(circle);
  }
}

/** Changes the name that a circle shows. */
export async function writeName(session: Session, id: string, name: string): Promise<void> {
  if (!isName(name))
    throw new Refusal("MALFORMED", `A circle's name is one line of 1 to ${MAX_NAME_LENGTH} characters.`);
  const circle = await session.getNewest(id);
  await releaseOwner(session, circle);
  await append(session, circle, () => {
    if (!isNamed(circle.kind) || roleOf(circle.readers, session.self) < CircleRole.ADMIN) {
      throw new Refusal("CIRCLE_FORBIDDEN", "Only admins may rename a circle.");
    }
    return { body: { name, content: { case: "packet", value: { epoch: circle.state.epoch } } } };
  });
  requireEcho(circle);
}

/** Creates a circle's successor at this operator, and invites the members. */
export async function createSuccessor(session: Session, id: string): Promise<void> {
  const { terms, succession } = await draftSuccessor(session, id);
  const successor = await openCircle(session, terms, succession);
  await linkAll(session);
  await merge(session, successor);
}

/** As `merge`, but a refusal only warns, and an absent home is waited for. Returns whether the roster has changed. */
export async function tryMerge(session: Session, circle: LocalCircle): Promise<boolean> {
  if (!findDue(session, circle)) return false;
  const before = circle.roster.hash;
  await session.tolerate("A circle's members are not yet restored", () =>
    tryAtHome(session, circle, () => merge(session, circle)),
  );
  return !equal(circle.roster.hash, before);
}

/** Signs the user's part of a merge, or their leaving that has waited. */
async function merge(session: Session, circle: LocalCircle): Promise<void> {
  function build(): Promise<Draft> {
    const change = findDue(session, circle);
    if (!change) throw new Refusal(OUTDATED, "Another device has signed the merge.");
    return draftChange(session, circle, change);
  }

  try {
    for (let step = 0; step < MAX_MERGE_STEPS && findDue(session, circle); step++) await append(session, circle, build);
  } catch (error) {
    if (reasonOf(error) !== OUTDATED) throw error;
  }
}

function findDue({ self }: Session, { state }: LocalCircle): RosterChange | undefined {
  return state.isRewound ? undefined : findNextChange(state, self);
}

function requireEcho({ state }: LocalCircle): void {
  if (!state.pending) return;
  throw new Refusal("HOME_UNREACHABLE", "The circle's operator has taken the change, but has not yet shown it.");
}

async function draftChange(session: Session, circle: LocalCircle, change: RosterChange): Promise<Draft> {
  const predecessors = change.action === RosterAction.JOIN ? await listVerified(session, circle) : [];
  const succession = predecessors.length > 0 ? { predecessors } : undefined;
  return { body: { content: { case: "change", value: change }, succession } };
}

async function appendChange(session: Session, circle: LocalCircle, change: RosterChange): Promise<void> {
  const { id, state } = circle;
  if (change.action === RosterAction.INVITE) {
    await requireRegistered(session, change.persons);
    if (state.roster?.terms?.home === session.home) {
      session.reportUnreachable(await loadAddressees(session.device, session.chain, change.persons));
    }
  }
  await settle(session, circle);
  if (change.persons.length > 0) await releaseOwner(session, circle);
  if (change.action === RosterAction.JOIN) state.isLeaving = false;
  if (!state.isShutOut && isInRoster(state.roster, session.self)) {
    await append(session, circle, () => draftChange(session, circle, change));
  } else if (change.action === RosterAction.JOIN) {
    // An outsider cannot read the roster. It verifies the whole log once it has joined.
    const content = { case: "change", value: change } as const;
    const build = async () => ({ body: { content, rosterHash: (await findPublic(session.device, id)).rosterHash } });
    await append(session, circle, build, (await findPublic(session.device, id)).terms?.home);
  } else {
    throw new Refusal("CIRCLE_UNKNOWN", state.isShutOut ? SHUT_OUT : "You are not in this circle.");
  }
}

async function findPublic(device: MessageDevice, id: string): Promise<PublicCircle> {
  const found = await device.messaging.getPublicCircle({ circle: id });
  if (found.circle === id && isGenuine(found) && found.rosterHash.length > 0) return found;
  throw new Refusal("CIRCLE_UNKNOWN", "The node describes another circle than you have named.");
}

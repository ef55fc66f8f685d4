// Continues a circle at another home, without the help of the old one: docs/spec/healing.md.
import { create } from "@bufbuild/protobuf";
import {
  CircleRole,
  type CircleTerms,
  CircleTermsSchema,
  type Roster,
  RosterAction,
  type Succession,
  SuccessionSchema,
} from "../../gen/vivim/v1/circle_pb.js";
import { Refusal } from "../../node/errors.ts";
import { randomBytes } from "../bytes.ts";
import { changesRoster, isNamed, MAX_PREDECESSORS, SALT_BYTES, type Verified } from "../circles/entry.ts";
import type { LocalCircle } from "../circles/local-circle.ts";
import { getShownName, roleOf } from "../circles/roster.ts";
import type { Session } from "../circles/session.ts";
import { STORES } from "../database.ts";
import { findCircle, isId, ofCircle } from "../events/conversation.ts";
import { continueConversation } from "../events/table.ts";
import { listFormer } from "../tables/lineage.ts";
import { completeMerge, planMerge } from "./roster-merge.ts";

/** With 256 members, a creation has room for no more. */
const MAX_CARRIED_BANS = 128;

const createdOf = ({ state }: LocalCircle) => state.succession?.created ?? 0n;
const byCreation = (a: LocalCircle, b: LocalCircle) => Number(createdOf(a) - createdOf(b));
const getMerged = ({ roster, state }: LocalCircle) => completeMerge(roster, state);
const isOwner = (circle: LocalCircle, person: string) => roleOf(getMerged(circle), person) === CircleRole.OWNER;
const listRoles = ({ members }: Roster) => members.map(({ person, role }) => `${person} ${role}`).join();

/** Describes a circle's successor at this operator. */
export async function draftSuccessor(
  session: Session,
  id: string,
): Promise<{ terms: CircleTerms; succession: Succession }> {
  const circle = await session.getNewest(id);
  if (!isNamed(circle.kind) || circle.state.isLeaving || !isOwner(circle, session.self)) {
    throw new Refusal("CIRCLE_FORBIDDEN", "Only its owner may move a circle.");
  }
  const roster = getMerged(circle);
  const terms = create(CircleTermsSchema, {
    kind: circle.kind,
    home: session.home,
    name: getShownName(roster),
    description: roster.terms?.description,
    salt: randomBytes(SALT_BYTES),
  });
  const succession = create(SuccessionSchema, {
    predecessors: [circle.id, ...(await listVerified(session, circle))].slice(0, MAX_PREDECESSORS),
    rosterHash: roster.hash,
    members: roster.members,
    banned: [...new Set(roster.banned)].slice(-MAX_CARRIED_BANS),
  });
  return { terms, succession };
}

/** Lists the circles that this device has replaced by one, newest first. */
export async function listVerified(session: Session, circle: LocalCircle): Promise<string[]> {
  const conversations = await listFormer(session.database.transaction(STORES), ofCircle(circle.id));
  const former = await Promise.all(conversations.map((one) => session.getCircle(findCircle(one) ?? "")));
  return former
    .sort(byCreation)
    .reverse()
    .slice(0, MAX_PREDECESSORS)
    .map(({ id }) => id);
}

/** Notes what an entry of a circle with predecessors says for the succession. */
export async function observeSuccession(session: Session, circle: LocalCircle, entry: Verified): Promise<void> {
  const { state, roster } = circle;
  const { content, sender, succession: stated } = entry.body;
  if (content.case === "create" && stated && !state.succession) {
    state.succession = { created: entry.sequence, isTrusted: false, vouched: [], isFollowed: false };
    // Data written by 0.1 holds the creation as an ordinary one.
    if (roster.predecessors.length === 0) roster.predecessors = entry.roster.predecessors;
  }
  const { succession } = state;
  if (!succession) return;
  if (sender === session.self && stated)
    succession.vouched = stated.predecessors.filter(isId).slice(0, MAX_PREDECESSORS);

  const isLeaving = content.case === "change" && content.value.action === RosterAction.LEAVE;
  // Devices write empty packets unasked.
  const isDeliberate = changesRoster(entry.body) ? !isLeaving : entry.body.payloadHash.length > 0;
  // The thief of a revoked key could run an operator that takes it.
  const isConfirmed = [roster.creator, session.self].includes(sender) && isDeliberate && !entry.standing.isFormer;
  if (succession.isTrusted || !(isConfirmed || circle.home === session.home)) return;
  succession.isTrusted = true;
  await planMerge(circle, session.self);
}

/** Replaces each circle whose owner has signed a successor. Call it after all logs are read. */
export async function linkAll(session: Session): Promise<void> {
  for (const candidate of (await session.listCircles()).sort(byCreation)) {
    const { succession } = candidate.state;
    if (!succession) continue;
    for (const id of new Set([...candidate.roster.predecessors, ...succession.vouched])) {
      await tryLink(session, candidate, await session.getNewest(id));
    }
  }
}

async function tryLink(session: Session, candidate: LocalCircle, former: LocalCircle): Promise<void> {
  const newest = await session.getNewest(candidate.id);
  const { succession } = candidate.state;
  const { creator, predecessors } = candidate.roster;
  if (former === newest || !succession) return;
  const isVouched = succession.vouched.includes(former.id);
  if (!former.state.roster) {
    // This device has that time only from the archive.
    if (isVouched) await link(session, former, newest);
    return;
  }
  if (!isNamed(former.kind) || !succession.isTrusted) return;
  if (!predecessors.includes(former.id) && createdOf(former) > createdOf(newest)) {
    // The owner has moved one circle twice, as from two devices. The later move counts.
    if (isOwner(newest, former.roster.creator) && isOwner(former, creator)) await link(session, newest, former);
    return;
  }

  const basis = await findBasis(session, candidate);
  const wasOwner = isVouched && basis?.circle === former.id && roleOf(basis, creator) === CircleRole.OWNER;
  if (isOwner(former, creator)) await carryOver(session, former, newest, basis);
  else if (!wasOwner) return;
  await link(session, former, newest);
}

/** Returns the roster that the owner has carried over, unless it is newer than this device's. */
async function findBasis(session: Session, { journal, roster }: LocalCircle): Promise<Roster | undefined> {
  const carried = [...(await journal.getRosters()).trace(roster.hash)].at(-1)?.body.succession;
  const [id] = roster.predecessors;
  if (!carried || !id) return undefined;
  const predecessor = await session.getCircle(id);
  return (await predecessor.journal.getRosters()).find(carried.rosterHash);
}

/** Keeps what this device knows of the old circle and its owner did not, such as a removal. */
async function carryOver(
  { self }: Session,
  former: LocalCircle,
  successor: LocalCircle,
  basis: Roster = former.roster,
): Promise<void> {
  const known = getMerged(former);
  const { state } = successor;
  if (state.succession) state.succession.isFollowed ||= roleOf(known, self) >= CircleRole.MEMBER;
  state.isLeaving ||= former.state.isLeaving && roleOf(state.roster, self) === CircleRole.INVITED;
  if (listRoles(basis) !== listRoles(known)) {
    state.lostBranches = [...(state.lostBranches ?? []), { roster: known, basis }];
  }
  await planMerge(successor, self);
}

/** Replaces a circle by another, which shows both histories. */
export async function link(session: Session, former: LocalCircle, successor: LocalCircle): Promise<void> {
  former.state.successor = successor.id;
  session.staging.add((transaction) =>
    continueConversation(session.device.clock, transaction, ofCircle(former.id), ofCircle(successor.id)),
  );
  session.stage(successor);
  await session.save(former);
}

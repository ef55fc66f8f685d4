// Who may append what: docs/spec/messages.md#the-roster. The home applies these rules, and each device again.
import { clone, create } from "@bufbuild/protobuf";
import {
  CircleKind,
  type CircleMember,
  CircleMemberSchema,
  CircleRole,
  type CircleTerms,
  type EntryBody,
  type Roster,
  RosterAction,
  type RosterChange,
  RosterSchema,
} from "../../gen/vivim/v1/circle_pb.js";
import { ensure, equal, fromHex } from "../../protocol/encoding.ts";
import { ofCircle, ofFriends } from "../events/conversation.ts";
import {
  beginsEpoch,
  deriveCircleId,
  type Entry,
  isAudience,
  isName,
  isNamed,
  isPair,
  MAX_PERSONS,
  validateSuccession,
} from "./entry.ts";

const MAX_BANNED = 1_024;

/** Nodes keep a renaming for ever, so it must be small. */
const MAX_RENAMING_BYTES = 1_024;

const find = (roster: Roster, person: string) => roster.members.find((member) => member.person === person);

/** The role of a person, which is UNSPECIFIED for an outsider. */
export function roleOf(roster: Roster | undefined, person: string): CircleRole {
  return (roster && find(roster, person)?.role) ?? CircleRole.UNSPECIFIED;
}

/** Whether a person is a member, or invited. */
export function isInRoster(roster: Roster | undefined, person: string): boolean {
  return roleOf(roster, person) !== CircleRole.UNSPECIFIED;
}

/** Returns a copy of a roster that lacks some persons. */
export function without(roster: Roster, persons: string[]): Roster {
  return { ...roster, members: roster.members.filter(({ person }) => !persons.includes(person)) };
}

/** The name that people see, of a roster or a public circle. */
export function getShownName(circle: Pick<Roster, "name" | "terms"> | undefined): string {
  return circle && isName(circle.name) ? circle.name : (circle?.terms?.name ?? "");
}

/** Returns the roster with the name that an admin's entry gives it. A restored entry may come after a newer one. */
export function rename(roster: Roster, entry: Entry, sequence: bigint): Roster {
  const isTaken = mayRename(roster, entry) && sequence > roster.nameSequence;
  return isTaken ? { ...roster, name: entry.body.name, nameSequence: sequence } : roster;
}

/** The persons who read a circle's messages. */
export function listJoined({ members }: Roster): string[] {
  return members.filter(({ role }) => role >= CircleRole.MEMBER).map(({ person }) => person);
}

/** The other person of a direct circle. Any other circle has none. */
export function getPeer({ creator, terms }: Roster, person: string): string {
  if (terms?.kind !== CircleKind.DIRECT) return "";
  return person === creator ? terms.peer : creator;
}

/** A circle's conversation for a person. Archives and notices have none. */
export function getConversation(roster: Roster, person: string): string {
  const kind = roster.terms?.kind;
  if (kind === CircleKind.FRIENDS) return ofFriends(roster.creator);
  return isNamed(kind) ? ofCircle(roster.circle) : getPeer(roster, person);
}

/** Returns the roster after an entry, and leaves the given one unchanged. Throws Invalid if it may not follow. */
export function applyEntry(roster: Roster | undefined, entry: Entry): Roster {
  const { id, body } = entry;
  const { content, sender } = body;
  if (content.case === "create") return createRoster(body, content.value);
  const mayKnow = roster && (roster.terms?.kind === CircleKind.PUBLIC || find(roster, sender));
  ensure(roster && mayKnow, "its sender is not in the circle");
  ensure(equal(body.rosterHash, roster.hash), "the circle's members have changed");
  if (content.case !== "change") {
    validateWriter(roster, body);
    ensure(!body.name || mayRename(roster, entry), "only admins may rename a circle, by an empty packet");
    return roster;
  }
  ensure(isNamed(roster.terms?.kind), "the members of this kind of circle never change");
  const next = clone(RosterSchema, roster);
  next.hash = id;
  applyChange(next, sender, content.value);
  return next;
}

function mayRename(roster: Roster, { body, signed }: Entry): boolean {
  const isEmptyPacket = body.content.case === "packet" && body.payloadHash.length === 0 && !beginsEpoch(body);
  const isAdmin = isNamed(roster.terms?.kind) && roleOf(roster, body.sender) >= CircleRole.ADMIN;
  return isName(body.name) && isEmptyPacket && signed.body.length <= MAX_RENAMING_BYTES && isAdmin;
}

function createRoster({ circle, sender, succession }: EntryBody, terms: CircleTerms): Roster {
  ensure(circle === deriveCircleId(terms, sender), "the circle's id is not that of its terms");
  const roster = create(RosterSchema, { circle, terms, creator: sender, hash: fromHex(circle) });
  add(roster, sender, isPair(terms.kind) ? CircleRole.MEMBER : CircleRole.OWNER);
  if (isPair(terms.kind)) add(roster, terms.peer, CircleRole.MEMBER);
  if (!succession) return roster;
  ensure(isNamed(terms.kind), "this kind of circle continues no other");
  validateSuccession(succession);
  return { ...roster, predecessors: succession.predecessors, banned: succession.banned };
}

function validateWriter(roster: Roster, body: EntryBody): void {
  const { content, sender } = body;
  const kind = roster.terms?.kind;
  ensure(roleOf(roster, sender) >= CircleRole.MEMBER, "only the circle's members may write to it");
  ensure((kind === CircleKind.NOTICES) === (content.case === "notice"), "notices have circles of their own");
  if (content.case === "grant") {
    ensure(isAudience(kind), "this kind of circle has no grants");
    ensure(kind === CircleKind.FRIENDS || content.value.persons.join() === sender, "an archive is not shared");
  } else if (content.case === "packet") {
    ensure(!isAudience(kind) || !beginsEpoch(body), "this kind of circle has no commits");
    ensure(content.value.recipient === getPeer(roster, sender), "the packet names the wrong recipient");
  }
}

function applyChange(roster: Roster, sender: string, { action, persons, role }: RosterChange): void {
  const own = roleOf(roster, sender);
  if (action === RosterAction.JOIN) join(roster, sender);
  else if (action === RosterAction.LEAVE) leave(roster, sender);
  for (const person of persons) {
    if (action === RosterAction.INVITE) invite(roster, own, person);
    else if (action === RosterAction.REMOVE) remove(roster, own, person);
    else if (action === RosterAction.RELEASE) release(roster, own, person);
    else setRole(roster, sender, person, role);
  }
}

function invite(roster: Roster, own: CircleRole, person: string): void {
  const needsAdmin = roster.terms?.kind === CircleKind.PRIVATE || roster.banned.includes(person);
  ensure(own >= (needsAdmin ? CircleRole.ADMIN : CircleRole.MEMBER), "its sender may not invite this person");
  ensure(!find(roster, person), "the person is already in the circle, or invited");
  roster.banned = roster.banned.filter((banned) => banned !== person);
  add(roster, person, CircleRole.INVITED);
}

function join(roster: Roster, sender: string): void {
  ensure(roleOf(roster, sender) < CircleRole.MEMBER, "its sender is already in the circle");
  ensure(listJoined(roster).length > 0, "the circle has ended");
  ensure(!roster.banned.includes(sender), "its sender was removed from the circle");
  drop(roster, sender);
  add(roster, sender, CircleRole.MEMBER);
}

function leave(roster: Roster, sender: string): void {
  const own = roleOf(roster, sender);
  ensure(own !== CircleRole.UNSPECIFIED, "its sender is not in the circle");
  drop(roster, sender);
  if (own !== CircleRole.OWNER) return;
  const hasRole = (wanted: CircleRole) => (member: CircleMember) => member.role === wanted;
  const heir = roster.members.find(hasRole(CircleRole.ADMIN)) ?? roster.members.find(hasRole(CircleRole.MEMBER));
  if (heir) heir.role = CircleRole.OWNER;
}

/** Whoever applies this has checked on the chain that the owner is erased. */
function release(roster: Roster, own: CircleRole, owner: string): void {
  ensure(
    own >= CircleRole.MEMBER && roleOf(roster, owner) === CircleRole.OWNER,
    "its sender may not release this person",
  );
  leave(roster, owner);
}

function remove(roster: Roster, own: CircleRole, person: string): void {
  const removed = find(roster, person);
  ensure(own >= CircleRole.ADMIN && removed && removed.role < own, "its sender may not remove this person");
  drop(roster, person);
  roster.banned = [...roster.banned, person].slice(-MAX_BANNED);
}

function setRole(roster: Roster, sender: string, person: string, role: CircleRole): void {
  const owner = find(roster, sender);
  const member = find(roster, person);
  ensure(owner?.role === CircleRole.OWNER && person !== sender, "only the owner gives roles, and only to others");
  ensure(member && member.role >= CircleRole.MEMBER, "the person has not joined the circle");
  member.role = role;
  if (role === CircleRole.OWNER) owner.role = CircleRole.ADMIN;
}

function add(roster: Roster, person: string, role: CircleRole): void {
  ensure(roster.members.length < MAX_PERSONS, `a circle has at most ${MAX_PERSONS} people`);
  roster.members.push(create(CircleMemberSchema, { person, role }));
}

function drop(roster: Roster, person: string): void {
  roster.members = roster.members.filter((member) => member.person !== person);
}

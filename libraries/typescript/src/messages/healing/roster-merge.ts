// Merges into a home's roster the branches that it has lost, and the members of a predecessor: docs/spec/healing.md.
// The merge is signed as ordinary changes, so the home orders those of several admins.
import { create } from "@bufbuild/protobuf";
import {
  CircleMemberSchema,
  CircleRole,
  type Roster,
  RosterAction,
  type RosterChange,
  RosterChangeSchema,
  RosterSchema,
} from "../../gen/vivim/v1/circle_pb.js";
import { EMPTY } from "../bytes.ts";
import { type Entry, MAX_PERSONS } from "../circles/entry.ts";
import type { LocalCircle } from "../circles/local-circle.ts";
import { hashAfter, type RosterTree } from "../circles/roster-tree.ts";
import { isInRoster, listJoined, roleOf, without } from "../circles/roster.ts";
import type { CircleState, MergePlan } from "../database.ts";
import { BranchDifference, listChanges } from "./branch-difference.ts";

/** `later` and `lost` have each side's entries since the fork. `isAdmin` is about the user in the lost branch. */
type Branch = { difference: BranchDifference; later: Entry[]; lost: Entry[]; isAdmin: boolean };

const toChange = (action: RosterAction, persons?: string[], role?: CircleRole) =>
  create(RosterChangeSchema, { action, persons, role });

/** Derives anew what the roster lacks. */
export async function planMerge(circle: LocalCircle, self: string): Promise<void> {
  const { state } = circle;
  const hasBranches = state.lostBranches?.length || state.succession;
  const branches = hasBranches ? listBranches(circle, await circle.journal.getRosters(), self) : [];
  state.merge = plan(circle.roster, branches, self);
}

/** Returns the next change that the user should sign. */
export function findNextChange(state: CircleState, self: string): RosterChange | undefined {
  const { roster, merge } = state;
  const own = roleOf(roster, self);
  if (!roster || own === CircleRole.UNSPECIFIED || state.isShutOut || state.successor) return undefined;
  if (state.isLeaving) return toChange(RosterAction.LEAVE);
  // A change would confirm a successor that only a revoked key has signed.
  if (!merge || merge.isDisputed || state.succession?.isTrusted === false) return undefined;
  if (merge.excluded.includes(self)) return toChange(RosterAction.LEAVE);
  if (listReturning(state).includes(self) && listJoined(roster).length > 0) {
    return { ...toChange(RosterAction.JOIN), isMerge: true };
  }
  if (!merge.maySign || own < CircleRole.ADMIN) return undefined;

  const removable = merge.excluded.filter((person) => roleOf(roster, person) < own);
  if (removable.length > 0) return toChange(RosterAction.REMOVE, removable);
  const absent = merge.wanted
    .map(({ person }) => person)
    .filter((person) => !isInRoster(roster, person))
    .slice(0, MAX_PERSONS - roster.members.length);
  if (absent.length > 0) return { ...toChange(RosterAction.INVITE, absent), isMerge: true };

  // Ownership goes last, since it takes the right to give roles along.
  const [next] = merge.wanted
    .filter(({ person }) => person !== self && roleOf(roster, person) >= CircleRole.MEMBER)
    .sort((a, b) => a.role - b.role);
  return own === CircleRole.OWNER && next ? toChange(RosterAction.SET_ROLE, [next.person], next.role) : undefined;
}

/** Lists the members who are invited again, and whose devices have not yet joined for them. */
export function listReturning({ merge, roster }: CircleState): string[] {
  return (merge?.wanted ?? [])
    .filter(({ person, role }) => role >= CircleRole.MEMBER && roleOf(roster, person) === CircleRole.INVITED)
    .map(({ person }) => person);
}

/** Returns the roster as it will be once the merge is signed. */
export function completeMerge(roster: Roster, { merge, lostBranches = [] }: Partial<CircleState>): Roster {
  if (!merge) return roster;
  const wanted = merge.wanted.map(({ person }) => person);
  const merged = without(roster, [...merge.excluded, ...wanted]);
  if (merge.wanted.some(({ role }) => role === CircleRole.OWNER)) {
    merged.members = merged.members.map((member) => ({ ...member, role: Math.min(member.role, CircleRole.ADMIN) }));
  }
  merged.members = [...merged.members, ...merge.wanted].slice(0, MAX_PERSONS);
  const removed = merge.excluded.filter((person) => lostBranches.some((lost) => lost.roster.banned.includes(person)));
  merged.banned = [...merged.banned, ...removed].filter((person) => !wanted.includes(person));
  return merged;
}

function* listBranches({ state, roster: current }: LocalCircle, tree: RosterTree, self: string): Generator<Branch> {
  const path = [...tree.trace(current.hash)].reverse();
  const carried = path[0]?.body.succession;
  if (state.succession?.isTrusted && carried) {
    const { isFollowed } = state.succession;
    const difference = new BranchDifference(create(RosterSchema), create(RosterSchema, { members: carried.members }));
    // That list is only its creator's word, until a predecessor bears it out.
    if (!isFollowed) difference.wanted.delete(self);
    yield { difference, later: path, lost: [], isAdmin: current.creator === self || isFollowed };
  }
  for (const branch of state.lostBranches ?? []) {
    const traced = [...tree.trace(branch.roster.hash)];
    const shared = new Set(traced.length > 0 ? traced : tree.trace(branch.shared ?? EMPTY));
    const fork = path.findLast((entry) => shared.has(entry)) ?? path[0];
    const basis = branch.basis ?? (fork && tree.find(hashAfter(fork))) ?? current;
    yield {
      difference: new BranchDifference(basis, branch.roster),
      later: fork ? path.slice(path.indexOf(fork) + 1) : [],
      lost: traced.filter((entry) => !path.includes(entry)).reverse(),
      isAdmin: roleOf(branch.roster, self) >= CircleRole.ADMIN,
    };
  }
}

function plan(current: Roster, branches: Iterable<Branch>, self: string): MergePlan | undefined {
  const gone = new Set<string>();
  const roles = new Map<string, CircleRole>();
  let maySign = true;
  let isDisputed = false;
  for (const { difference, later, lost, isAdmin } of branches) {
    const changes = listChanges(later);
    for (const change of changes) difference.observe(change, current);
    difference.dropGrantsOfRemoved(listChanges(lost), current);
    for (const person of difference.gone) gone.add(person);
    for (const [person, role] of difference.wanted) roles.set(person, role);
    const isOpen =
      difference.gone.some((person) => isInRoster(current, person)) ||
      [...difference.wanted].some(([person, role]) => lacks(current, person, role));
    maySign &&= isAdmin || !isOpen;
    // The former owner could have made up the lost branch, to take the circle back.
    isDisputed ||=
      roleOf(current, self) === CircleRole.OWNER &&
      changes.some(({ role }) => role === CircleRole.OWNER) &&
      (difference.gone.includes(self) || (difference.heir ?? self) !== self);
  }
  const excluded = current.members.map(({ person }) => person).filter((person) => gone.has(person));
  const wanted = [...roles]
    .filter(([person, role]) => !gone.has(person) && lacks(current, person, role))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([person, role]) => create(CircleMemberSchema, { person, role }));
  return excluded.length + wanted.length > 0 ? { excluded, wanted, maySign, isDisputed } : undefined;
}

/** An owner loses that role only by giving it away, and joining goes beyond an invitation. */
function lacks(roster: Roster, person: string, wanted: CircleRole): boolean {
  const role = roleOf(roster, person);
  if (role === CircleRole.UNSPECIFIED) return true;
  return role !== CircleRole.OWNER && wanted !== CircleRole.INVITED && wanted !== role;
}

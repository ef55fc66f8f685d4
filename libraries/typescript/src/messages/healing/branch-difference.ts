import {
  CircleKind,
  CircleRole,
  type EntryBody,
  type Roster,
  RosterAction,
  type RosterChange,
} from "../../gen/vivim/v1/circle_pb.js";
import { isInRoster, roleOf } from "../circles/roster.ts";

const isAdminIn = (roster: Roster, person: string) => roleOf(roster, person) >= CircleRole.ADMIN;

export type SignedChange = RosterChange & { sender: string };

export const listChanges = (entries: { body: EntryBody }[]): SignedChange[] =>
  entries.flatMap(({ body: { content, sender } }) => (content.case === "change" ? [{ ...content.value, sender }] : []));

/** What a lost branch has changed since a fork, less what the home's branch has decided since. */
export class BranchDifference {
  /** The roles that the lost branch has given. */
  readonly wanted: Map<string, CircleRole>;
  /** Whom the lost branch has made the owner, until the home's branch does so too. */
  heir: string | undefined;
  readonly #lost: Roster;
  readonly #removed: Set<string>;
  readonly #left: Set<string>;
  /** Who has been in the home's branch ever since the fork. */
  readonly #stayed: Set<string>;
  /** Who has a higher role in the home's branch than they should. */
  readonly #demoted: Set<string>;

  /** `basis` is the roster from which both branches have come. */
  constructor(basis: Roster, lost: Roster) {
    this.#lost = lost;
    this.#stayed = new Set(basis.members.map(({ person }) => person));
    this.#removed = new Set(lost.banned.filter((person) => !basis.banned.includes(person)));
    this.#left = new Set([...this.#stayed].filter((person) => !isInRoster(lost, person) && !this.#removed.has(person)));
    const changed = lost.members.filter(({ person, role }) => role !== roleOf(basis, person));
    this.wanted = new Map(changed.map(({ person, role }) => [person, role]));
    const demoted = changed.filter(({ person, role }) => role < roleOf(basis, person));
    this.#demoted = new Set(demoted.map(({ person }) => person));
    if (basis.members.length > 0) this.heir = changed.find(({ role }) => role === CircleRole.OWNER)?.person;
  }

  /** Who must not be in the roster. */
  get gone(): string[] {
    return [...this.#removed, ...this.#left];
  }

  /** Takes the next change of the home's branch into account. That branch ends in `current`. */
  observe({ sender, action, persons, role, isMerge }: SignedChange, current: Roster): void {
    const lost = this.#lost;
    const limit = this.#findRoleLimit(sender);
    const isAdmin = limit >= CircleRole.ADMIN && (isAdminIn(lost, sender) || isAdminIn(current, sender));
    if (action === RosterAction.LEAVE || action === RosterAction.RELEASE) {
      const [leaving = sender] = persons;
      // Anybody may inherit the circle now.
      if (roleOf(lost, leaving) === CircleRole.OWNER) this.#demoted.clear();
      return this.#forget(leaving);
    }
    for (const person of persons) {
      const needsAdmin = current.terms?.kind === CircleKind.PRIVATE || lost.banned.includes(person);
      const mayRemove = limit >= (isAdminIn(lost, person) ? CircleRole.OWNER : CircleRole.ADMIN);
      if (action === RosterAction.INVITE && limit < (needsAdmin ? CircleRole.ADMIN : CircleRole.MEMBER)) {
        // Otherwise a removed member could read on under another name.
        if (!isInRoster(lost, person)) this.#removed.add(person);
      } else if (action === RosterAction.INVITE) {
        if (isAdmin && !isMerge && !this.#stayed.has(person)) this.#removed.delete(person);
      } else if (action === RosterAction.REMOVE && !mayRemove) {
        if (isInRoster(lost, person)) this.wanted.set(person, roleOf(lost, person));
      } else if (action === RosterAction.REMOVE) {
        this.#removed.delete(person);
        this.#forget(person);
      } else if (limit === CircleRole.OWNER || role === roleOf(lost, person)) {
        this.#acceptRole(sender, person, role);
      } else {
        this.wanted.set(person, this.#findLostRole(person));
        this.#demoted.add(person);
      }
    }
  }

  /**
   * Drops the invitations and roles that come from somebody whom the home's branch has removed. They could have made
   * up the lost branch afterwards. Call it after `observe`, with that branch's changes, oldest first.
   */
  dropGrantsOfRemoved(changes: SignedChange[], current: Roster): void {
    const distrusted = new Set(current.banned.filter((person) => !this.wanted.has(person)));
    // Whoever has removed them on the lost branch too bears out what came before.
    const removals = changes.filter(
      ({ action, sender }) => action === RosterAction.REMOVE && isAdminIn(current, sender),
    );
    for (const person of removals.flatMap(({ persons }) => persons)) distrusted.delete(person);
    for (const { sender, action, persons } of changes) {
      if (action === RosterAction.REMOVE || !distrusted.has(sender)) continue;
      for (const person of persons) {
        // Somebody else has invited them too.
        if (action === RosterAction.INVITE && isInRoster(current, person)) continue;
        this.wanted.delete(person);
        distrusted.add(person);
      }
    }
  }

  /** Returns the highest role in which a person's change on the home's branch counts. */
  #findRoleLimit(person: string): CircleRole {
    if (this.#removed.has(person) || this.#left.has(person)) return CircleRole.UNSPECIFIED;
    return this.heir || this.#demoted.has(person) ? this.#findLostRole(person) : CircleRole.OWNER;
  }

  /** Somebody who has joined only on the home's branch counts as a member. */
  #findLostRole(person: string): CircleRole {
    return Math.max(roleOf(this.#lost, person), CircleRole.MEMBER);
  }

  #acceptRole(sender: string, person: string, role: CircleRole): void {
    this.wanted.delete(person);
    this.#demoted.delete(person);
    if (sender === this.heir || role === CircleRole.OWNER) this.heir = undefined;
    if (role !== CircleRole.OWNER || !isAdminIn(this.#lost, sender)) return;
    this.wanted.delete(sender);
    this.#demoted.delete(sender);
  }

  #forget(person: string): void {
    this.#left.delete(person);
    this.#stayed.delete(person);
    this.#demoted.delete(person);
    if (person === this.heir) this.heir = undefined;
    this.wanted.delete(person);
  }
}

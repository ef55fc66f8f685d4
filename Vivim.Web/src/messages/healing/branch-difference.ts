import { CircleKind, CircleRole, type Roster, RosterAction, type RosterChange } from "../../gen/vivim/v1/circle_pb.js";
import { isInRoster, roleOf } from "../circles/roster.ts";

const isAdminIn = (roster: Roster, person: string) => roleOf(roster, person) >= CircleRole.ADMIN;

/** What a lost branch has changed since a fork, less what the home's branch has decided since. */
export class BranchDifference {
  /** The roles that the lost branch has given. */
  readonly wanted: Map<string, CircleRole>;
  readonly #basis: Roster;
  readonly #lost: Roster;
  readonly #removed: Set<string>;
  readonly #left: Set<string>;
  /** Who has been in the home's branch ever since the fork. */
  readonly #stayed: Set<string>;

  /** `basis` is the roster from which both branches have come. */
  constructor(basis: Roster, lost: Roster) {
    this.#basis = basis;
    this.#lost = lost;
    this.#stayed = new Set(basis.members.map(({ person }) => person));
    this.#removed = new Set(lost.banned.filter((person) => !basis.banned.includes(person)));
    this.#left = new Set([...this.#stayed].filter((person) => !isInRoster(lost, person) && !this.#removed.has(person)));
    const changed = lost.members.filter(({ person, role }) => role !== roleOf(basis, person));
    this.wanted = new Map(changed.map(({ person, role }) => [person, role]));
  }

  /** Who must not be in the roster. */
  get gone(): string[] {
    return [...this.#removed, ...this.#left];
  }

  /** Takes the next change of the home's branch into account. That branch ends in `current`. */
  observe(sender: string, { action, persons, role }: RosterChange, current: Roster): void {
    const lost = this.#lost;
    const isGone = this.#removed.has(sender) || this.#left.has(sender);
    const isDemoted = isAdminIn(this.#basis, sender) && !isAdminIn(lost, sender) && this.wanted.has(sender);
    const isAdmin = !isGone && !isDemoted && (isAdminIn(lost, sender) || isAdminIn(current, sender));
    const mayInvite = !isGone && !(isDemoted && current.terms?.kind === CircleKind.PRIVATE);
    if (action === RosterAction.LEAVE) this.#forget(sender);
    for (const person of persons) {
      if (action === RosterAction.INVITE && !mayInvite) {
        // Otherwise a removed member could read on under another name.
        if (!isInRoster(lost, person)) this.#removed.add(person);
      } else if (action === RosterAction.INVITE) {
        if (isAdmin && !this.#stayed.has(person)) this.#removed.delete(person);
      } else if (action === RosterAction.REMOVE && (isGone || isDemoted)) {
        if (isInRoster(lost, person)) this.wanted.set(person, roleOf(lost, person));
      } else if (action === RosterAction.REMOVE) {
        this.#removed.delete(person);
        this.#forget(person);
      } else if (action === RosterAction.SET_ROLE && !isGone) {
        this.wanted.delete(person);
        if (role === CircleRole.OWNER && roleOf(lost, sender) === CircleRole.OWNER) this.wanted.delete(sender);
      }
    }
  }

  #forget(person: string): void {
    this.#left.delete(person);
    this.#stayed.delete(person);
    this.wanted.delete(person);
  }
}

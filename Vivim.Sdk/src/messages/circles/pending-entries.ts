// What happens to a device when its own entry has arrived.
import { type PendingEntry, Stage } from "../database.ts";
import { markArchived } from "../events/table.ts";
import type { LocalCircle } from "./local-circle.ts";
import type { Session } from "./session.ts";

/** Makes the first of some entries the pending one, which the others follow. */
export function chainEntries([first, ...following]: PendingEntry[]): PendingEntry | undefined {
  return first && following.length > 0 ? { ...first, following } : first;
}

/** Lists a pending entry and the rest of its batch. */
export function listEntries(pending: PendingEntry | undefined): PendingEntry[] {
  return pending ? [pending, ...(pending.following ?? [])] : [];
}

/** Whether the home has answered that it has an entry, alone or in a batch. */
export function isAccepted(pending: PendingEntry | undefined): boolean {
  return !!pending?.sequence || !!pending?.isBatchAccepted;
}

/** Gives up the pending entry or batch. The caller saves the circle. */
export function abandon({ state }: LocalCircle): void {
  // Readers skip only so many keys of a sender, so a batch that has used some up is followed by a commit.
  if (state.pending?.following) state.committer = undefined;
  state.pending = undefined;
}

/** The home has the entry, so its event leaves the outbox. */
export function acknowledge(session: Session, pending: PendingEntry, sequence: bigint): void {
  pending.sequence = sequence;
  if (pending.event) session.add({ ...pending.event, sequence }, Stage.delivered);
  session.staging.add((transaction) => markArchived(session.device.clock, transaction, pending.archived ?? []));
}

/** The log has come to the entry, so its commit takes effect, unless it was restored after another one. */
export function complete(
  session: Session,
  circle: LocalCircle,
  pending: PendingEntry,
  sequence: bigint,
  isInEpoch: boolean,
): void {
  acknowledge(session, pending, sequence);
  if (isInEpoch && pending.nextGroup) {
    circle.adopt(pending.nextGroup);
    circle.noteNewLeaf(sequence);
    circle.state.committer = pending.committer;
    circle.state.needsRestart = false;
  }
  circle.state.pending = chainEntries(pending.following ?? []);
}

// What happens to a device when its own entry has arrived.
import { type PendingEntry, Stage } from "../database.ts";
import { markArchived } from "../events/table.ts";
import type { LocalCircle } from "./local-circle.ts";
import type { Session } from "./session.ts";

/** The home has the entry, so its event leaves the outbox. */
export function acknowledge(session: Session, pending: PendingEntry, sequence: bigint): void {
  pending.sequence = sequence;
  if (pending.event) session.add({ ...pending.event, sequence }, Stage.delivered);
  session.staging.add((transaction) => markArchived(transaction, pending.archived ?? []));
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
  circle.state.pending = undefined;
}

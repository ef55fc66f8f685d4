// Has the nodes drop the user's entries that hold what is deleted: docs/spec/messages.md#withdrawing. Any of the user's
// devices does so when it finds such an entry, so that a crash or a restore only delays it.
import { CircleKind, CircleRole } from "../../gen/vivim/v1/circle_pb.js";
import { chunk } from "../bytes.ts";
import { reasonOf } from "../failures.ts";
import { isHomeDue, tryAtHome } from "../healing/absent-homes.ts";
import { listDue, removeWithdrawals } from "../tables/withdrawals.ts";
import { findCarriers, replaceSegments } from "./archive.ts";
import { MAX_WITHDRAWN } from "./entry.ts";
import type { LocalCircle } from "./local-circle.ts";
import { append, type Draft } from "./log-writer.ts";
import { abandon, isWithdrawal } from "./pending-entries.ts";
import { getPeer, roleOf } from "./roster.ts";
import type { Session } from "./session.ts";

/** A home that has been away for so long is not asked again. */
const MAX_ABSENCE_MS = 90 * 86_400_000;

/** Withdraws all that is due. Only a failure of the called node is thrown. */
export async function withdrawDeleted(session: Session): Promise<void> {
  if (!session.hasWithdrawals) return;
  if (!session.isAgent) await session.tolerate("Your archive cannot be read", () => findCarriers(session));
  await session.staging.commit();
  for (const [id, due] of Map.groupBy(await session.database.getAll("withdrawals"), ({ circle }) => circle)) {
    const circle = await session.getCircle(id);
    const own: bigint[] = [];
    const others: bigint[] = [];
    for (const { sequence, sender = session.self } of due) {
      (sender === session.self && mayWrite(session, circle) ? own : others).push(sequence);
    }
    session.staging.add((transaction) => removeWithdrawals(transaction, id, others));
    if (own.length === 0 || !isHomeDue(circle)) continue;
    await session.tolerate("An operator still has a deleted message", () =>
      tryAtHome(session, circle, () => withdraw(session, circle, own)),
    );
  }
}

function mayWrite({ self, isAgent }: Session, { state, kind }: LocalCircle): boolean {
  const { isLeaving, isShutOut, roster, away } = state;
  if (isLeaving || isShutOut || roleOf(roster, self) < CircleRole.MEMBER) return false;
  return (!away || Date.now() - away.sinceMs < MAX_ABSENCE_MS) && !(isAgent && kind === CircleKind.ARCHIVE);
}

async function withdraw(session: Session, circle: LocalCircle, sequences: bigint[]): Promise<void> {
  for (const some of chunk(sequences, MAX_WITHDRAWN)) {
    if (circle.kind === CircleKind.ARCHIVE) await replaceSegments(session, circle, some);
    const rest = await listDue(session.database, circle.id, some);
    if (rest.length > 0) await appendWithdrawal(session, circle, rest);
  }
}

async function appendWithdrawal(session: Session, circle: LocalCircle, withdraws: bigint[]): Promise<void> {
  try {
    await append(session, circle, () => createDraft(session, circle, withdraws));
  } catch (error) {
    if (!["CIRCLE_UNKNOWN", "CIRCLE_FORBIDDEN"].includes(reasonOf(error) ?? "")) throw error;
    // The home has lost the log, or the user's place in it. If the entries return, reading them makes them due again.
    session.staging.add((transaction) => removeWithdrawals(transaction, circle.id, withdraws));
  } finally {
    // It is built anew, so that a home which is gone for good delays no synchronisation.
    if (circle.state.pending && isWithdrawal(circle.state.pending)) {
      abandon(circle);
      await session.save(circle);
    }
  }
}

function createDraft({ self }: Session, { kind, roster, state }: LocalCircle, withdraws: bigint[]): Draft {
  if (kind === CircleKind.NOTICES) return { body: { content: { case: "notice", value: {} }, withdraws } };
  const packet = { epoch: state.epoch, recipient: getPeer(roster, self) };
  return { body: { content: { case: "packet", value: packet }, withdraws } };
}

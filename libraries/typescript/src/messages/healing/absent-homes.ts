// Spaces out the work that waits for a home, since it may be gone for good and each call may take seconds.
import type { LocalCircle } from "../circles/local-circle.ts";
import { isAccepted } from "../circles/pending-entries.ts";
import type { Session } from "../circles/session.ts";
import { reasonOf } from "../failures.ts";

/** The pause is this part of the absence so far, up to a day. */
const PAUSE_DIVISOR = 4;
const DAY_MS = 86_400_000;

/** Whether a synchronisation should ask the circle's home again. */
export function isHomeDue({ state }: LocalCircle): boolean {
  return Date.now() >= (state.away?.untilMs ?? 0);
}

/** Runs a step that needs the circle's home, unless that has just failed to answer. Returns false if it is away. */
export async function tryAtHome(session: Session, circle: LocalCircle, step: () => Promise<void>): Promise<boolean> {
  const { state, home } = circle;
  try {
    if (!session.awayHomes.has(home)) {
      await step();
      state.away = undefined;
      session.stage(circle);
      return true;
    }
  } catch (error) {
    if (reasonOf(error) !== "HOME_UNREACHABLE") throw error;
    if (home !== session.home && !isAccepted(state.pending)) session.awayHomes.add(home);
  }
  const nowMs = Date.now();
  const sinceMs = state.away?.sinceMs ?? nowMs;
  state.away = { sinceMs, untilMs: nowMs + Math.min((nowMs - sinceMs) / PAUSE_DIVISOR, DAY_MS) };
  await session.save(circle);
  return false;
}

// Has an open account look for what its node has lost: on request, and once a minute, since it may be idle.
import type { Resender } from "../journal/lost-actions.ts";
import { resendLost } from "../journal/resend.ts";
import { coalesce } from "../messages/coalesce.ts";
import { causeOf } from "../messages/failures.ts";

const INTERVAL_MS = 60_000;

/** A chain that stands must not hold up the caller's other work. The look goes on without it. */
const MAX_WAIT_MS = 20_000;

/** Returns a function that looks now. It never throws, and a failure only causes a warning. */
export function watchJournal(resender: Resender, closed: AbortSignal): () => Promise<void> {
  const look = coalesce(async () => {
    try {
      await resendLost(resender);
    } catch (error) {
      if (!closed.aborted) resender.onWarning(`What the node may have lost cannot be sent again: ${causeOf(error)}`);
    }
  });
  const timer: unknown = setInterval(look, INTERVAL_MS);
  // In Node.js, the timer must not keep the process alive.
  (timer as { unref?: () => void }).unref?.();
  closed.addEventListener("abort", () => clearInterval(timer as number));

  return async () => {
    const late = Promise.withResolvers<void>();
    const limit = setTimeout(late.resolve, MAX_WAIT_MS);
    await Promise.race([look(), late.promise]);
    clearTimeout(limit);
  };
}

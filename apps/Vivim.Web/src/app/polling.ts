// Asks the node about what no event announces.
import { connection } from "../node/chain.ts";

const PAUSE_MS = 3_000;

/** Repeats a check while the tab is in sight and the node is up, and at once when the tab comes back. */
export function pollWhileVisible(check: () => Promise<unknown>): void {
  let isChecking = false;

  async function run(): Promise<void> {
    if (isChecking || document.hidden || connection.get() !== "up") return;
    isChecking = true;
    // The views keep what they have, and the next round asks again.
    await check().catch(() => undefined);
    isChecking = false;
  }

  setInterval(run, PAUSE_MS);
  document.addEventListener("visibilitychange", run);
}

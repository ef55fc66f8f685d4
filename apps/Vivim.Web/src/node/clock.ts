// The node's time. Until the node answers, the offset of an earlier visit holds.
import { NodeClock } from "@vivim/client/internal/node/clock.ts";

const ITEM = "clock-offset";

/** The clock of the page's own node. */
export const clock = new NodeClock(readOffset());
clock.watch(keepOffset);

function readOffset(): number {
  try {
    return Number(localStorage.getItem(ITEM)) || 0;
  } catch {
    // A worker has no such storage, and a browser may refuse it.
    return 0;
  }
}

function keepOffset(offsetMs: number): void {
  try {
    localStorage.setItem(ITEM, `${offsetMs}`);
  } catch {
    // The next visit then begins with the device's clock.
  }
}

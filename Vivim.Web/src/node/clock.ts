// Many devices' clocks are wrong. The node refuses a token that is dated 30 s ahead, and messages expire by its time.
const ITEM = "clock-offset";

/** The header `Date` has whole seconds, and may be a second old. */
const TOLERANCE_MS = 3_000;

const listeners = new Set<() => void>();

/** Until the node answers, the offset of an earlier visit holds. */
let keptOffsetMs = readOffset();
let offsetMs = keptOffsetMs;

/** The device's clock minus the page's steady one, at the node's last answer. */
let originMs: number | undefined;

/** Converts a time of this device to the node's clock, to about a second, as the node has last told it. */
export function toNodeTime(deviceTimeMs: number): number {
  return deviceTimeMs + offsetMs;
}

/** The node's present time. */
export function getNodeTime(): number {
  return toNodeTime(Date.now());
}

/** Whether the node has told this tab its time, and the device's clock has not jumped since. Erase nothing otherwise. */
export function isClockConfirmed(): boolean {
  return originMs !== undefined && Math.abs(Date.now() - performance.now() - originMs) < TOLERANCE_MS;
}

/** Calls back whenever an answer shows that the time was off. */
export function watchClock(onCorrected: () => void): void {
  listeners.add(onCorrected);
}

/** As `fetch`, and learns the node's time from the answer. Only for requests that no cache answers. */
export async function fetchAndSyncClock(input: RequestInfo | URL, init?: RequestInit): Promise<Response> {
  const response = await fetch(input, init);
  const nodeTimeMs = Date.parse(response.headers.get("date") ?? "");
  if (Number.isNaN(nodeTimeMs)) return response;
  offsetMs = nodeTimeMs - Date.now();
  originMs = Date.now() - performance.now();
  if (Math.abs(offsetMs - keptOffsetMs) > TOLERANCE_MS) {
    keepOffset();
    for (const listener of listeners) listener();
  }
  return response;
}

function readOffset(): number {
  try {
    return Number(localStorage.getItem(ITEM)) || 0;
  } catch {
    // A worker has no such storage, and a browser may refuse it.
    return 0;
  }
}

function keepOffset(): void {
  keptOffsetMs = offsetMs;
  try {
    localStorage.setItem(ITEM, `${offsetMs}`);
  } catch {
    // The next visit then begins with the device's clock.
  }
}

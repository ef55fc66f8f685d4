const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;

const compact = new Intl.NumberFormat("en", { notation: "compact" });

const UNITS_S = { week: 7 * 86_400, day: 86_400, hour: 3_600, minute: 60 };

/** Formats 1234 as "1.2K". */
export function formatCount(count: number): string {
  return compact.format(count);
}

/** A count with its noun, such as "1 reply". */
export function pluralize(count: number, one: string, many = `${one}s`): string {
  return `${count.toLocaleString("en")} ${count === 1 ? one : many}`;
}

/** How long ago a time was, such as "5m". After a week it is the date. */
export function formatAge(timeMs: number, nowMs: number): string {
  const ageMs = nowMs - timeMs;
  if (ageMs < MINUTE_MS) return "now";
  if (ageMs < HOUR_MS) return `${Math.floor(ageMs / MINUTE_MS)}m`;
  if (ageMs < DAY_MS) return `${Math.floor(ageMs / HOUR_MS)}h`;
  if (ageMs < 7 * DAY_MS) return `${Math.floor(ageMs / DAY_MS)}d`;
  return formatDate(timeMs, nowMs);
}

/** The date and the time, in the browser's locale. */
export function formatDateTime(timeMs: bigint): string {
  return new Date(Number(timeMs)).toLocaleString([], { dateStyle: "medium", timeStyle: "short" });
}

/** The time of day, in the browser's locale. */
export function formatTime(timeMs: number): string {
  return new Date(timeMs).toLocaleTimeString([], { timeStyle: "short" });
}

/** Names a day: "Today", "Yesterday", or its weekday and date. */
export function formatDay(timeMs: number, nowMs: number): string {
  return ["Today", "Yesterday"][countDays(timeMs, nowMs)] ?? formatDate(timeMs, nowMs, "short");
}

/** The time if it is of today, the weekday within a week, and else the date. */
export function formatRecent(timeMs: number, nowMs: number): string {
  const days = countDays(timeMs, nowMs);
  if (days <= 0) return formatTime(timeMs);
  return days < 7 ? new Date(timeMs).toLocaleDateString([], { weekday: "short" }) : formatDate(timeMs, nowMs);
}

/** A span of seconds in its largest whole unit, such as "8 hours". */
export function formatDuration(seconds: number): string {
  const [unit, size] = Object.entries(UNITS_S).find(([, one]) => seconds % one === 0) ?? ["second", 1];
  return pluralize(seconds / size, unit);
}

function formatDate(timeMs: number, nowMs: number, weekday?: "short"): string {
  const date = new Date(timeMs);
  const year = date.getFullYear() === new Date(nowMs).getFullYear() ? undefined : "numeric";
  return date.toLocaleDateString([], { weekday, month: "short", day: "numeric", year });
}

/** Counts the midnights between two times. A day has 23 or 25 hours when the clocks change. */
function countDays(fromMs: number, toMs: number): number {
  const midnight = (timeMs: number) => new Date(timeMs).setHours(0, 0, 0, 0);
  return Math.round((midnight(toMs) - midnight(fromMs)) / DAY_MS);
}

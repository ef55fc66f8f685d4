const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;

const compact = new Intl.NumberFormat("en", { notation: "compact" });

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
  const date = new Date(timeMs);
  const isThisYear = date.getFullYear() === new Date(nowMs).getFullYear();
  return date.toLocaleDateString([], { month: "short", day: "numeric", year: isThisYear ? undefined : "numeric" });
}

/** The date and the time, in the browser's locale. */
export function formatDateTime(timeMs: bigint): string {
  return new Date(Number(timeMs)).toLocaleString([], { dateStyle: "medium", timeStyle: "short" });
}

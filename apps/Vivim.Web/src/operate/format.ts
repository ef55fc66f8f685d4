// Numbers, times and identifiers as the dashboard shows them.

const dollars = new Intl.NumberFormat("en", { style: "currency", currency: "USD", maximumFractionDigits: 6 });

/** Groups the digits, and keeps at most two decimals. */
export function formatNumber(value: number | bigint): string {
  return value.toLocaleString("en", { maximumFractionDigits: 2 });
}

/** Formats millionths of a dollar without rounding, because one call can cost far less than a cent. */
export function formatMicros(micros: bigint): string {
  return dollars.format(Number(micros) / 1e6);
}

/** Formats a size in binary units, as the command line does. */
export function formatBytes(bytes: bigint): string {
  const units = ["B", "KiB", "MiB", "GiB"];
  const value = Number(bytes);
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, Math.abs(value))) / 10));
  return `${(value / 1024 ** power).toFixed(power === 0 ? 0 : 1)} ${units[power]}`;
}

/** Formats a rough length of time, of at least two minutes. */
export function formatSpan(milliseconds: bigint): string {
  const hours = Number(milliseconds) / 3_600_000;
  if (hours < 2) return `${Math.max(2, Math.round(hours * 60))} minutes`;
  if (hours < 48) return `${Math.round(hours)} hours`;
  return hours < 2 * 365 * 24 ? `${Math.round(hours / 24)} days` : `${Math.round(hours / 24 / 365)} years`;
}

/** Formats a local time, with its date unless that is today. */
export function formatTime(unixMs: bigint): string {
  const time = new Date(Number(unixMs));
  const isToday = time.toDateString() === new Date().toDateString();
  return time.toLocaleString(
    undefined,
    isToday ? { timeStyle: "medium" } : { dateStyle: "medium", timeStyle: "short" },
  );
}

/** Turns an enum's WEAKLY_UP into "weakly up". A newer node may send a value that has no name here. */
export function formatEnum(name: string | undefined): string {
  return name && name !== "UNSPECIFIED" ? name.toLowerCase().replaceAll("_", " ") : "unknown";
}

/** Keeps both ends of a did:key or a peer id. */
export function shortenId(id: string): string {
  return `${id.replace("did:key:", "").slice(0, 8)}…${id.slice(-6)}`;
}

/** Shows a tool call whole. Invisible characters become JSON escapes, so that they can neither hide nor reorder text. */
export function formatCall(call: { tool: string; arguments: string }): string {
  const escapeUnit = (unit: string) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return `${call.tool} ${call.arguments}`.replace(/\p{Default_Ignorable_Code_Point}/gu, (character) =>
    character.split("").map(escapeUnit).join(""),
  );
}

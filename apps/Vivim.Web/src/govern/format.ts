// Amounts, shares and parameters, in the notation of the command line.
import { DID } from "@vivim/client/internal/protocol/did.ts";
import { ParameterUnit } from "@vivim/client/protos/governance_pb.js";
import { formatNumber, shortenId } from "../operate/format.ts";
import { shortDid } from "../text/plain.ts";

const UNITS_PER_VIV = 1_000_000n;
const PPM_PER_PERCENT = 10_000n;

const TIME_UNITS = [
  { symbol: "d", name: "day", ms: 86_400_000 },
  { symbol: "h", name: "hour", ms: 3_600_000 },
  { symbol: "min", name: "minute", ms: 60_000 },
  { symbol: "s", name: "second", ms: 1_000 },
] as const;

const relativeTime = new Intl.RelativeTimeFormat("en");

/** Formats units as VIV. It never rounds, since a balance can exceed 2^53. */
export function formatTokens(units: bigint): string {
  return `${formatDecimal(units, UNITS_PER_VIV)} VIV`;
}

/** Parses a typed number of VIV into units. It refuses a comma, which may be meant as a decimal point. */
export function parseTokens(typed: string): bigint | undefined {
  const [, whole = "", fraction = ""] = /^(\d{0,13})(?:\.(\d{0,6}))?$/.exec(typed.trim()) ?? [];
  return whole || fraction ? BigInt(whole + fraction.padEnd(6, "0")) : undefined;
}

/** Formats parts per million as a percentage. */
export function formatPpm(ppm: bigint): string {
  return `${formatDecimal(ppm, PPM_PER_PERCENT)}%`;
}

/** Formats a parameter's value. */
export function formatValue(unit: ParameterUnit, value: bigint): string {
  switch (unit) {
    case ParameterUnit.MILLISECONDS:
      return formatDuration(value);
    case ParameterUnit.BYTES:
      return `${formatNumber(value)} bytes`;
    case ParameterUnit.TOKENS:
      return formatTokens(value);
    case ParameterUnit.PARTS_PER_MILLION:
      return formatPpm(value);
    default:
      return formatNumber(value);
  }
}

/** Says roughly how long a wait is, such as "in 3 days". */
export function formatWait(ms: number): string {
  if (ms < 1_000) return "any moment";
  // From two units on, so that "in 1 day" never stands for 47 hours.
  const unit = TIME_UNITS.find((one) => ms >= 2 * one.ms) ?? TIME_UNITS[3];
  return relativeTime.format(Math.floor(ms / unit.ms), unit.name);
}

/** Makes a sentence's first letter a capital. The node's phrases begin in lower case. */
export function capitalize(phrase: string): string {
  return phrase.charAt(0).toUpperCase() + phrase.slice(1);
}

/** The node's summary of an action as a heading, with its DID in the short form. */
export function formatSummary(summary: string): string {
  return capitalize(summary.replace(DID, shortDid).replace(/did:key:\w+/, shortenId));
}

/** Uses the largest unit that loses nothing. */
export function formatDuration(ms: bigint): string {
  const unit = TIME_UNITS.find((one) => ms > 0n && ms % BigInt(one.ms) === 0n);
  return unit ? `${formatNumber(ms / BigInt(unit.ms))} ${unit.symbol}` : `${formatNumber(ms)} ms`;
}

/** `divisor` is a power of ten. */
function formatDecimal(value: bigint, divisor: bigint): string {
  const digits = String(divisor).length - 1;
  const fraction = String(value % divisor)
    .padStart(digits, "0")
    .replace(/0+$/, "");
  return formatNumber(value / divisor) + (fraction && `.${fraction}`);
}

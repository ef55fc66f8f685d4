import { ensure } from "../protocol/encoding.ts";

/** Reads a position in the chain's events, written as height:index. */
export function parseCursor(cursor: string): { height: bigint; index: number } {
  const [, height, index] = /^(\d{1,19}):(\d{1,10})$/.exec(cursor) ?? [];
  ensure(height && index, "a cursor is malformed");
  return { height: BigInt(height), index: Number(index) };
}

/** Whether cursor `a` is later than cursor `b`. */
export function isLater(a: string, b: string): boolean {
  return a.localeCompare(b, "en", { numeric: true }) > 0;
}

// The digest of a set of operations: docs/spec/sync.md#reconciling.
import { fromHex, sha256, toHex, u64 } from "@vivim/client/internal/protocol/encoding.ts";

/** `sum` adds up the ids as little-endian numbers, modulo 2^256. */
export type Totals = { sum: bigint; count: number };

/** Returns the totals with some more operations. */
export function addIds({ sum, count }: Totals, ids: string[]): Totals {
  for (const id of ids) sum += BigInt(`0x${toHex(fromHex(id).reverse())}`);
  return { sum: BigInt.asUintN(256, sum), count: count + ids.length };
}

/** Equal on replicas with the same operations. */
export function toDigest({ sum, count }: Totals): Uint8Array {
  return sha256(fromHex(sum.toString(16).padStart(64, "0")).reverse(), u64(BigInt(count)));
}

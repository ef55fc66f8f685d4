// The price of a registration: docs/spec/rules.md#the-price-of-a-registration.
import { sha256 as hash } from "@noble/hashes/sha2.js";
import { identifierOf } from "./did.ts";
import { concat, sha256, text, u64 } from "./encoding.ts";

const HASHES_PER_TURN = 2_048n;

function countLeadingZeros(bytes: Uint8Array): number {
  for (const [i, byte] of bytes.entries()) {
    if (byte > 0) return 8 * i + Math.clz32(byte << 24);
  }
  return 8 * bytes.length;
}

/** Finds the counter for a registration. It yields to other tasks every few milliseconds. */
export async function solveWork(anchor: Uint8Array, did: string, nonce: bigint, bits: number): Promise<bigint> {
  const puzzle = sha256(text("vivim/registration-work/v1"), anchor, identifierOf(did), u64(nonce));
  const input = concat(puzzle, u64(0n));
  const view = new DataView(input.buffer);
  for (let counter = 0n; ; counter++) {
    view.setBigUint64(32, counter);
    if (countLeadingZeros(hash(input)) >= bits) return counter;
    // A timer would yield too, but a hidden tab gets only one each second.
    if (counter % HASHES_PER_TURN === 0n) await new Blob([input]).arrayBuffer();
  }
}

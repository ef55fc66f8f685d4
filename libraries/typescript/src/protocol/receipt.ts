// Receipt proofs: docs/spec/encoding.md#proofs.
import { atMost, ensure, equal, type Reader, sha256, u8 } from "./encoding.ts";

/** A proven receipt. The code 0 means OK. */
export type ReceiptFact = { transactionId: Uint8Array; code: number };

const LAST_CODE = 77;

/** Reads a receipt proof, and throws unless the receipt is of this height and leads to the receipt root. */
export function readReceiptProof(reader: Reader, height: bigint, root: Uint8Array): ReceiptFact {
  const { value: receipt, bytes } = reader.capture(() => ({
    transactionId: reader.hash(),
    height: reader.u64(),
    index: reader.u32(),
    code: atMost(LAST_CODE, reader.u16()),
    eventCount: reader.u16(),
  }));
  const count = reader.u32();
  const path = Array.from({ length: reader.u8() }, () => reader.hash());
  ensure(receipt.height === height, "a receipt is of another height");
  ensure(receipt.index < count, "a receipt's index is not below the number of receipts");
  const computedRoot = computeRoot(sha256(u8(0), bytes), receipt.index, count, path);
  ensure(equal(computedRoot, root), "a receipt does not lead to the receipt root");
  return { transactionId: receipt.transactionId, code: receipt.code };
}

/** Follows an audit path of RFC 6962 §2.1.1. The left subtree holds the largest power of two below the count. */
function computeRoot(leaf: Uint8Array, index: number, count: number, path: Uint8Array[]): Uint8Array {
  const sibling = path.at(-1);
  ensure((count === 1) === (sibling === undefined), "an audit path has the wrong length");
  if (!sibling) return leaf;
  const split = 2 ** (31 - Math.clz32(count - 1));
  return index < split
    ? sha256(u8(1), computeRoot(leaf, index, split, path.slice(0, -1)), sibling)
    : sha256(u8(1), sibling, computeRoot(leaf, index - split, count - split, path.slice(0, -1)));
}

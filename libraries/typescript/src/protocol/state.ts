// State proofs in the Jellyfish Merkle tree: docs/spec/encoding.md#ics-23, "Without an ICS-23 library".
import { atMost, compare, ensure, equal, type Reader, sha256, utf8 } from "./encoding.ts";

/** A proven key. Its value is null if the key is absent. */
export type StateFact = { key: Uint8Array; value: Uint8Array | null };

type Side = "left" | "right";
type Step = { siblingSide: Side; sibling: Uint8Array };
type Leaf = { key: Uint8Array; value: Uint8Array; place: Uint8Array; topDown: Step[] };

const EXISTENCE = 1;
const ABSENCE = 2;

const LEAF = utf8("JMT::LeafNode");
const NODE = utf8("JMT::IntrnalNode");
const PLACEHOLDER = utf8("SPARSE_MERKLE_PLACEHOLDER_HASH__");

const isBitSet = (bytes: Uint8Array, index: number): boolean => (bytes[index >> 3]! & (0x80 >> (index & 7))) !== 0;

/** Reads a state proof, and throws unless it holds under the state root. */
export function readStateProof(reader: Reader, root: Uint8Array): StateFact {
  const kind = reader.u8();
  if (kind === EXISTENCE) {
    const { key, value } = readLeaf(reader, root);
    return { key, value };
  }
  ensure(kind === ABSENCE, `no state proof has the kind ${kind}`);
  const key = reader.bytes(256);
  const neighbours = reader.u8();
  ensure(neighbours >= 1 && neighbours <= 3, "a proof of absence names no neighbours");
  const left = neighbours & 1 ? readLeaf(reader, root) : undefined;
  const right = neighbours & 2 ? readLeaf(reader, root) : undefined;
  ensureAbsent(sha256(key), left, right);
  return { key, value: null };
}

function readLeaf(reader: Reader, root: Uint8Array): Leaf {
  const key = reader.bytes(256);
  const value = reader.bytes(65_536);
  const depth = atMost(256, reader.u16());
  ensure(key.length > 0 && value.length > 0, "a leaf has an empty key or value");
  const placeholders = reader.raw(Math.ceil(depth / 8));
  for (let level = depth; level % 8 !== 0; level++) {
    ensure(!isBitSet(placeholders, level), "a padding bit is set");
  }

  const place = sha256(key);
  const topDown: Step[] = [];
  let hash = sha256(LEAF, place, sha256(value));
  for (let level = 0; level < depth; level++) {
    const isPlaceholder = isBitSet(placeholders, level);
    const sibling = isPlaceholder ? PLACEHOLDER : reader.hash();
    ensure(isPlaceholder || !equal(sibling, PLACEHOLDER), "a placeholder is written out");
    const siblingSide = isBitSet(place, depth - 1 - level) ? "left" : "right";
    hash = siblingSide === "left" ? sha256(NODE, sibling, hash) : sha256(NODE, hash, sibling);
    topDown.unshift({ siblingSide, sibling });
  }
  ensure(equal(hash, root), "a leaf does not lead to the state root");
  return { key, value, place, topDown };
}

function ensureAbsent(place: Uint8Array, left: Leaf | undefined, right: Leaf | undefined): void {
  ensure(!left || compare(left.place, place) < 0, "the left neighbour is not before the absent key");
  ensure(!right || compare(place, right.place) < 0, "the right neighbour is not after the absent key");

  // Both paths lead to one root, so they share their steps until they turn to different sides.
  let belowFork = 0;
  if (left && right) {
    const fork = left.topDown.findIndex((step, i) => step.siblingSide !== right.topDown[i]?.siblingSide);
    ensure(
      left.topDown[fork]?.siblingSide === "right" && right.topDown[fork]?.siblingSide === "left",
      "the neighbours' paths do not fork",
    );
    belowFork = fork + 1;
  }
  const hasNothingOn = (side: Side, leaf: Leaf) =>
    leaf.topDown.slice(belowFork).every((step) => step.siblingSide !== side || equal(step.sibling, PLACEHOLDER));
  ensure(!left || hasNothingOn("right", left), "the proof skips a leaf after the left neighbour");
  ensure(!right || hasNothingOn("left", right), "the proof skips a leaf before the right neighbour");
}

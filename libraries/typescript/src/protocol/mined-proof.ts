// Verifies a mined chain's proof file without a network: docs/spec/work.md#proofs.
import { concat, ensure, fromHex, type Reader, sha256, u32, u64 } from "./encoding.ts";
import type { Genesis } from "./genesis.ts";
import {
  type Checkpoint,
  type EncodedHeader,
  extend,
  extendAll,
  getFirstCheckpoint,
  isSameCheckpoint,
  readCheckpoint,
  readEncodedHeader,
  requireWork,
} from "./mining.ts";
import { type Facts, MAGIC, MAX_FILE_BYTES, type MinedBasis, openProof, readEntries } from "./proof.ts";

/**
 * What a file proves if its base is true. Anybody can invent a base, so one of `checkpoints` must be trusted.
 * They run from the base to `last`, which is the proof's header.
 */
export type Claim = { facts: Facts<MinedBasis>; checkpoints: Checkpoint[]; last: Checkpoint };

/** Throws Invalid unless the file is valid, and its headers pass `trusted`. */
export function verifyMinedProof(
  genesis: Genesis,
  file: Uint8Array,
  trusted = getFirstCheckpoint(genesis),
): Facts<MinedBasis> {
  const { facts, checkpoints, last } = readClaim(genesis, file);
  const first = last.height - BigInt(checkpoints.length - 1);
  const passed = checkpoints.find(({ height }) => height === trusted.height);
  ensure(passed, `the proof needs a checkpoint of a height from ${first} to ${last.height}, not ${trusted.height}`);
  ensure(isSameCheckpoint(passed, trusted), `the proof's headers do not pass the checkpoint ${trusted.height}`);
  return facts;
}

/** Checks everything but the base. */
export function readClaim(genesis: Genesis, file: Uint8Array): Claim {
  const depth = requireWork(genesis).finalityDepth;
  const reader = openProof(file);
  const { header, base, ancestors } = readStart(reader);
  const successors = reader.list(depth, () => readEncodedHeader(reader));
  ensure(successors.length === depth, `the header has ${successors.length} blocks on top, and is final with ${depth}`);

  const earlier = extendAll(genesis, base, ancestors);
  const last = extend(genesis, earlier.at(-1) ?? base, header);
  extendAll(genesis, last, successors);

  const { height, timeMs, id: blockId, totalWork } = last;
  const rootHeight = height > depth ? height - 1n - BigInt(depth) : 0n;
  const facts = readEntries(reader, header.value, rootHeight, { height, timeMs, blockId, totalWork, depth });
  return { facts, checkpoints: [base, ...earlier, last], last };
}

/**
 * Adds the headers since the genesis to a node's proof, so that it verifies offline. It does not verify them.
 * Returns undefined if they do not fit a file.
 */
export async function addAncestors(
  genesis: Genesis,
  file: Uint8Array,
  readUpTo: (height: bigint) => Promise<EncodedHeader[]>,
): Promise<Uint8Array | undefined> {
  const reader = openProof(file);
  const { value, bytes: start } = reader.capture(() => readStart(reader));
  const { header, base, ancestors } = value;
  // All headers of a chain have one size.
  if (file.length + Number(base.height) * header.bytes.length > MAX_FILE_BYTES) return undefined;
  const headers = [...(await readUpTo(base.height)), ...ancestors].map(({ bytes }) => bytes);
  const first = concat(u64(0n), fromHex(genesis.hash), u64(requireWork(genesis).startMs), u64(0n), new Uint8Array(32));
  const rest = file.subarray(MAGIC.length + start.length, -32);
  const body = concat(MAGIC, header.bytes, first, u32(headers.length), ...headers, rest);
  return concat(body, sha256(body));
}

function readStart(reader: Reader): { header: EncodedHeader; base: Checkpoint; ancestors: EncodedHeader[] } {
  return {
    header: readEncodedHeader(reader),
    base: readCheckpoint(reader),
    ancestors: reader.list(MAX_FILE_BYTES, () => readEncodedHeader(reader)),
  };
}

// What a mined header must satisfy, given its parent: docs/spec/work.md#headers.
import { type MinedHeader, readMinedHeader } from "./block.ts";
import { ensure, type Reader, sha256, toHex } from "./encoding.ts";
import type { Genesis, WorkParameters } from "./genesis.ts";

/** A block, with all that it takes to verify the headers after it. `id` is in hexadecimal. */
export type Checkpoint = { height: bigint; id: string; timeMs: bigint; effectiveTimeMs: bigint; totalWork: bigint };

/** A header that is not verified yet, with its encoding. */
export type EncodedHeader = { value: MinedHeader; bytes: Uint8Array };

const MAX_TARGET = 1n << 248n;

/** A longer pause counts as this many intervals. Otherwise a chain would race after its miners had slept. */
const MAX_PAUSE_INTERVALS = 20n;

/** The last millisecond of the year 9999. */
const MAX_TIME_MS = 253_402_300_799_999n;

/** A longer shift leaves the range of 256 bits, whatever the anchor is. */
const MAX_SHIFT = 300n;

const toNumber = (bytes: Uint8Array): bigint => BigInt(`0x${toHex(bytes)}`);
const clamp = (value: bigint, min: bigint, max: bigint): bigint => (value < min ? min : value > max ? max : value);

/** Throws Invalid unless the chain is mined. */
export function requireWork({ work, chainId }: Genesis): WorkParameters {
  ensure(work, `the chain ${chainId} is not mined`);
  return work;
}

/** The first checkpoint, which everybody trusts. */
export function getFirstCheckpoint(genesis: Genesis): Checkpoint {
  return { height: 0n, id: genesis.hash, timeMs: requireWork(genesis).startMs, effectiveTimeMs: 0n, totalWork: 0n };
}

/** Compares all fields, because an id covers neither the effective time nor the total work. */
export function isSameCheckpoint(a: Checkpoint, b: Checkpoint): boolean {
  return (Object.keys(a) as (keyof Checkpoint)[]).every((field) => a[field] === b[field]);
}

/** Reads a checkpoint without checking it against a chain. */
export function readCheckpoint(reader: Reader): Checkpoint {
  const height = reader.u64();
  const id = toHex(reader.hash());
  const timeMs = BigInt.asIntN(64, reader.u64());
  const effectiveTimeMs = reader.u64();
  const totalWork = toNumber(reader.hash());
  ensure(height < 2n ** 63n && effectiveTimeMs <= timeMs && totalWork <= MAX_TARGET, "a checkpoint is impossible");
  return { height, id, timeMs, effectiveTimeMs, totalWork };
}

/** Reads a header, and keeps the bytes that its id covers. */
export function readEncodedHeader(reader: Reader): EncodedHeader {
  return reader.capture(() => readMinedHeader(reader));
}

/** aserti3-2d: the target doubles for each half-life of `delay` against the schedule, which is negative if ahead. */
export function retarget(anchor: bigint, delay: bigint, halfLife: bigint, maxTarget: bigint): bigint {
  // The division truncates towards zero, and the shifts round down. The public vectors depend on both.
  const exponent = (delay << 16n) / halfLife;
  const doublings = clamp(exponent >> 16n, -MAX_SHIFT, MAX_SHIFT);
  const fraction = exponent & 0xffffn;
  const cubic = 195_766_423_245_049n * fraction + 971_821_376n * fraction ** 2n + 5_127n * fraction ** 3n;
  const factor = 65_536n + ((cubic + (1n << 47n)) >> 48n);
  return clamp((anchor * factor) << (doublings - 16n), 1n, maxTarget);
}

/** The target of a block on this parent. */
export function getTarget({ target, intervalMs, halfLifeMs }: WorkParameters, parent: Checkpoint): bigint {
  const delay = parent.effectiveTimeMs - BigInt(intervalMs) * parent.height;
  return retarget(BigInt(`0x${target}`), delay, BigInt(halfLifeMs), MAX_TARGET);
}

/** Returns a header's checkpoint. Throws Invalid unless its link, time, target and work are right. */
export function extend(genesis: Genesis, parent: Checkpoint, { value: header, bytes }: EncodedHeader): Checkpoint {
  const work = requireWork(genesis);
  const { height, timeMs } = header;
  const id = sha256(bytes);
  const target = toNumber(header.target);
  ensure(header.chainId === genesis.chainId, `header ${height} is of another chain`);
  ensure(
    height === parent.height + 1n && toHex(header.parent) === parent.id,
    `header ${height} does not follow block ${parent.height}`,
  );
  ensure(timeMs > parent.timeMs, `header ${height} is not later than its parent`);
  ensure(timeMs <= MAX_TIME_MS, `header ${height} has an impossible time`);
  ensure(toNumber(id) <= target, `header ${height} lacks its work`);
  ensure(target === getTarget(work, parent), `header ${height} has a wrong target`);

  const pauseMs = clamp(timeMs - parent.timeMs, 0n, MAX_PAUSE_INTERVALS * BigInt(work.intervalMs));
  const totalWork = parent.totalWork + (1n << 256n) / (target + 1n);
  return { height, id: toHex(id), timeMs, effectiveTimeMs: parent.effectiveTimeMs + pauseMs, totalWork };
}

/** Returns the checkpoints of consecutive headers. Throws Invalid if any header is invalid. */
export function extendAll(genesis: Genesis, parent: Checkpoint, headers: EncodedHeader[]): Checkpoint[] {
  let reached = parent;
  return headers.map((header) => (reached = extend(genesis, reached, header)));
}

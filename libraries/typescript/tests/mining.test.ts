// Checks the verifier of mined chains against a real node's answers, the public ASERT vectors, and forged headers.
import { deepEqual, equal, ok, rejects, throws } from "node:assert/strict";
import { hash } from "node:crypto";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { mock, test } from "node:test";
import { gunzipSync } from "node:zlib";
import { findTransaction } from "../src/protocol/block.ts";
import { concat, fromHex, Invalid, Reader, sha256, text, toHex, u16, u32, u64 } from "../src/protocol/encoding.ts";
import { type Genesis, parseGenesis } from "../src/protocol/genesis.ts";
import { type CheckpointStore, Diverged, HeaderChain } from "../src/protocol/header-chain.ts";
import { addAncestors, readClaim, verifyMinedProof } from "../src/protocol/mined-proof.ts";
import {
  type Checkpoint,
  extend,
  getFirstCheckpoint,
  getTarget,
  readEncodedHeader,
  requireWork,
  retarget,
} from "../src/protocol/mining.ts";
import { MAGIC, verifyProof } from "../src/protocol/proof.ts";
import fixture from "./fixtures/mined.json" with { type: "json" };
import { NEEDS_VECTORS, VECTORS } from "./support/shared.ts";

type Block = { bytes: Uint8Array; checkpoint: Checkpoint };
type Fields = { chainId: string; height: bigint; timeMs: bigint; parent: string; target: bigint; hasWork: boolean };

const decode = (base64: string) => new Uint8Array(Buffer.from(base64, "base64"));
const u256 = (value: bigint) => fromHex(value.toString(16).padStart(64, "0"));
const list = (items: Uint8Array[]) => concat(u32(items.length), ...items);
const seal = (body: Uint8Array) => concat(body, sha256(body));

// A client compares the headers' times with its clock.
mock.timers.enable({ apis: ["Date"], now: fixture.genesis.time });

const genesis = parseGenesis(JSON.stringify(fixture.genesis));
const proof = decode(fixture.proof);
const headerReader = new Reader(decode(fixture.headers));
const headers = headerReader.list(2_000, () => readEncodedHeader(headerReader).bytes);

/** A client of a node with these headers. `calls` records each range that it asks for. */
function connect(chain: Genesis, served: Uint8Array[], store?: CheckpointStore) {
  const calls: [from: number, limit: number][] = [];
  const listHeaders = async ({ fromHeight, limit }: { fromHeight: bigint; limit: number }) => {
    calls.push([Number(fromHeight), limit]);
    return list(served.slice(Number(fromHeight) - 1).slice(0, limit));
  };
  return { client: new HeaderChain(chain, listHeaders, store), calls };
}

test("the genesis hash covers work, whose defaults may be left out", () => {
  equal(genesis.hash, fixture.genesisHash);
  const withWork = (work: object) => parseGenesis(JSON.stringify({ ...fixture.genesis, work })).hash;
  const { target, finalityDepth } = fixture.genesis.work;
  equal(withWork({ target, finalityDepth }), fixture.genesisHash);
  ok(withWork({ target }) !== fixture.genesisHash);
});

test("a node's proof verifies with its headers, and speaks of an earlier height", async () => {
  const { height, receipts, basis } = await connect(genesis, headers).client.verify(proof);
  equal(height, BigInt(fixture.height));
  deepEqual(receipts, [{ transactionId: fromHex(fixture.transactionId), code: 0 }]);
  deepEqual([basis.height, basis.blockId, basis.totalWork], [height + 4n, fixture.blockId, BigInt(fixture.totalWork)]);
  throws(() => verifyProof(genesis, proof), /no certificates/);
});

test("a transaction is found behind a mined header", () => {
  equal(findTransaction(decode(fixture.block), genesis.chainId, fromHex(fixture.transactionId)).signer.length, 32);
});

test("offline, a proof needs its ancestors or a checkpoint", async () => {
  const { facts, last } = readClaim(genesis, proof);
  throws(() => verifyMinedProof(genesis, proof), /needs a checkpoint/);
  deepEqual(verifyMinedProof(genesis, proof, last), facts);
  throws(() => verifyMinedProof(genesis, proof, { ...last, totalWork: 1n }), /do not pass/);
  const whole = await connect(genesis, headers).client.export(proof);
  ok(whole);
  deepEqual(verifyMinedProof(genesis, whole), facts);
});

test("no changed byte of a proof's headers or base is accepted", async () => {
  const { client } = connect(genesis, headers);
  // The last successor is left out: nothing names its id, so a change keeps its work by chance.
  const end = MAGIC.length + 3 * headers[0]!.length + 88 + 8;
  for (let at = 0; at < end; at++) {
    const changed = proof.slice(0, -32);
    changed[at]! ^= 1;
    await rejects(client.verify(seal(changed)), Invalid, `byte ${at}`);
  }
});

test("no changed byte of the listed headers is accepted", async () => {
  for (const index of [0, 2, headers.length - 1]) {
    for (const [at, byte] of headers[index]!.entries()) {
      const served = headers.with(index, headers[index]!.with(at, byte ^ 1));
      await rejects(connect(genesis, served).client.verify(proof), Invalid, `header ${index}, byte ${at}`);
    }
  }
  await rejects(connect(genesis, headers.slice(0, -1)).client.verify(proof), /is missing/);
});

// The tests below mine at the easiest target, which takes 256 hashes.
const easy: Genesis = { ...genesis, work: { ...requireWork(genesis), target: toHex(u256(1n << 248n)) } };
const first = getFirstCheckpoint(easy);

function mineHeader(on: Checkpoint, changes: Partial<Fields> = {}): Uint8Array {
  const { chainId = easy.chainId, height = on.height + 1n, timeMs = on.timeMs + 1_000n, parent = on.id } = changes;
  const { target = getTarget(requireWork(easy), on), hasWork = true } = changes;
  const start = concat(u16(2), u32(3), text(chainId), u64(height), u64(timeMs), fromHex(parent));
  const bytes = concat(start, new Uint8Array(64), u256(target), new Uint8Array(96 + 8));
  const view = new DataView(bytes.buffer);
  const limit = toHex(u256(target));
  for (let nonce = 1; hash("sha256", bytes) <= limit !== hasWork; nonce++) view.setUint32(bytes.length - 4, nonce);
  return bytes;
}

const accept = (on: Checkpoint, bytes: Uint8Array) => extend(easy, on, readEncodedHeader(new Reader(bytes)));

function mine(on: Checkpoint, count: number, gapMs = 1_000n): Block[] {
  return Array.from({ length: count }, () => {
    const bytes = mineHeader(on, { timeMs: on.timeMs + gapMs });
    on = accept(on, bytes);
    return { bytes, checkpoint: on };
  });
}

const bytesOf = (blocks: Block[]) => blocks.map(({ bytes }) => bytes);

/** A proof without entries of the first block. */
function createProof(base: Checkpoint, [own, ...successors]: Block[]): Uint8Array {
  const { height, id, timeMs, effectiveTimeMs, totalWork } = base;
  const checkpoint = concat(u64(height), fromHex(id), u64(timeMs), u64(effectiveTimeMs), u256(totalWork));
  return seal(concat(MAGIC, own!.bytes, checkpoint, list([]), list(bytesOf(successors)), list([])));
}

test("a header with one fault is refused for that fault", () => {
  const faults: [Partial<Fields>, RegExp][] = [
    [{ chainId: "other" }, /another chain/],
    [{ height: 2n }, /does not follow/],
    [{ parent: "00".repeat(32) }, /does not follow/],
    [{ timeMs: first.timeMs }, /not later/],
    [{ timeMs: 2n ** 62n }, /impossible time/],
    [{ hasWork: false }, /lacks its work/],
    [{ target: 1n << 255n }, /wrong target/],
    [{ target: 1n << 247n }, /wrong target/],
  ];
  for (const [changes, reason] of faults) throws(() => accept(first, mineHeader(first, changes)), reason);
});

test("a long pause counts as twenty intervals", () => {
  equal(mine(first, 1, 3_600_000n)[0]!.checkpoint.effectiveTimeMs, 20_000n);
});

test("a header more than two hours ahead of the clock is refused", async () => {
  await connect(easy, bytesOf(mine(first, 2, 3_600_000n))).client.reach(2n);
  await rejects(connect(easy, bytesOf(mine(first, 2, 3_600_001n))).client.reach(2n), /two hours ahead/);
});

test("a proof needs all its successors, and the first ones speak of the genesis", () => {
  const blocks = mine(first, 5);
  equal(verifyMinedProof(easy, createProof(first, blocks.slice(0, 4))).height, 0n);
  throws(() => verifyMinedProof(easy, createProof(first, blocks.slice(0, 3))), /2 blocks on top/);
  throws(() => verifyMinedProof(easy, createProof(first, blocks)), Invalid);
  const unworked = { ...blocks[3]!, bytes: mineHeader(blocks[2]!.checkpoint, { hasWork: false }) };
  throws(() => verifyMinedProof(easy, createProof(first, [...blocks.slice(0, 3), unworked])), /lacks its work/);
});

test("ancestors that do not fit a file are not downloaded", async () => {
  const base = { ...first, height: 20_000n, timeMs: first.timeMs + 20_000_000n, effectiveTimeMs: 20_000_000n };
  equal(await addAncestors(easy, createProof(base, mine(base, 4)), () => Promise.reject(new Error())), undefined);
});

test("checkpoints spare a later run the download, and expose another branch", async () => {
  const blocks = mine(first, 2_020);
  const at = (height: number) => blocks[height - 1]!.checkpoint;
  const saved: Checkpoint[] = [];
  const { client, calls } = connect(easy, bytesOf(blocks), {
    saved: [],
    save: async (some) => void saved.push(...some),
  });
  deepEqual(await Promise.all([client.reach(2_010n), client.reach(1_990n)]), [at(2_010), at(1_990)]);
  deepEqual(calls, [
    [1, 2_000],
    [2_001, 10],
  ]);
  deepEqual(saved, [at(1_000), at(2_000), at(2_010)]);

  const store = { saved, save: async () => {} };
  const later = connect(easy, bytesOf(blocks), store);
  deepEqual(await later.client.reach(2_012n), at(2_012));
  deepEqual(await later.client.reach(2_003n), at(2_003));
  deepEqual(later.calls, [
    [2_011, 2],
    [2_001, 10],
  ]);

  const fork = [...blocks.slice(0, 2_004), ...mine(at(2_004), 16, 1_001n)];
  const proveFork = (height: number) => createProof(fork[height - 2]!.checkpoint, fork.slice(height - 1, height + 3));
  // Below, at and above the last checkpoint.
  for (const height of [2_007, 2_010, 2_015]) {
    await rejects(connect(easy, bytesOf(fork), store).client.verify(proveFork(height)), Diverged, `${height}`);
  }
  equal((await connect(easy, bytesOf(fork)).client.verify(proveFork(2_015))).height, 2_011n);
});

test("the target doubles with each half-life, and stays in its range", () => {
  deepEqual(
    [-1n, 0n, 2n].map((count) => retarget(1_000n, count * 600n, 600n, 1n << 248n)),
    [500n, 1_000n, 4_000n],
  );
  equal(retarget(1_000n, 2n ** 70n, 600n, 1n << 248n), 1n << 248n);
  equal(retarget(1_000n, -(2n ** 70n), 600n, 1n << 248n), 1n);
});

test("ASERT agrees with the vectors of Bitcoin Cash", NEEDS_VECTORS, () => {
  const runs = globSync(join(VECTORS, "asert/run*"));
  ok(runs.length > 0, `${VECTORS}/asert holds no runs`);
  const expand = (compact: bigint) => (compact & 0x7fffffn) << (8n * ((compact >> 24n) - 3n));
  for (const path of runs) {
    const run = String(path.endsWith(".gz") ? gunzipSync(readFileSync(path)) : readFileSync(path));
    const anchor = (name: string) => BigInt(new RegExp(`anchor ${name}: (\\w+)`).exec(run)![1]!);
    const [anchorHeight, anchorTime, anchorBits] = [anchor("height"), anchor("\\w+ time"), anchor("nBits")];
    const lines = [...run.matchAll(/^\d+ (\d+) (\d+) (0x\w+)/gm)];
    ok(lines.length > 0, path);
    for (const [line, height, time, bits] of lines) {
      const delay = BigInt(time!) - anchorTime - 600n * (BigInt(height!) - anchorHeight + 1n);
      const target = retarget(expand(anchorBits), delay, 172_800n, expand(0x1d00ffffn));
      // A compact target keeps three bytes, the first of which is below 128.
      const lost = 8n * BigInt(Math.floor(target.toString(2).length / 8) - 2);
      equal((target >> lost) << lost, expand(BigInt(bits!)), `${path}: ${line}`);
    }
  }
});

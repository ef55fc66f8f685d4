// Builds proof files whose set changes skip earlier ones.
import { equal, throws } from "node:assert/strict";
import { test } from "node:test";
import { ed25519 } from "@noble/curves/ed25519.js";
import { compare, concat, frame, Invalid, sha256, text, u8, u16, u32, u64, utf8 } from "../src/protocol/encoding.ts";
import { verifyProof } from "../src/protocol/proof.ts";
import { createSet, type ValidatorSet } from "../src/protocol/validators.ts";

const CHAIN = "vivim-test";
const PRECOMMIT = 2;

/** The power of each validator, by a name of one letter. */
type Powers = Record<string, number>;

/** `signers` holds the names of those who sign, by default all of `own`. */
type Block = { height: bigint; own: Powers; next: Powers; signers?: string };

const getSeed = (name: string) => sha256(utf8(name));

function listMembers(powers: Powers): { name: string; key: Uint8Array; power: bigint }[] {
  return Object.entries(powers)
    .map(([name, power]) => ({ name, key: ed25519.getPublicKey(getSeed(name)), power: BigInt(power) }))
    .sort((a, b) => compare(a.key, b.key));
}

const toSet = (powers: Powers): ValidatorSet => createSet(listMembers(powers));

function certify({ height, own, next, signers = Object.keys(own).join("") }: Block): Uint8Array {
  const zeroHashes = (count: number) => new Uint8Array(32 * count);
  const start = concat(u16(1), u32(3), text(CHAIN), u64(height), u32(0), u64(0n));
  const header = concat(start, zeroHashes(2), toSet(own).hash, toSet(next).hash, zeroHashes(6));
  const id = sha256(header);
  const vote = frame("vivim/vote/v1", CHAIN, concat(u8(PRECOMMIT), u64(height), u32(0), u8(1), id));
  const signatures = listMembers(own).flatMap(({ name }, index) =>
    signers.includes(name) ? [concat(u16(index), ed25519.sign(vote, getSeed(name)))] : [],
  );
  return concat(header, u64(height), u32(0), id, u32(signatures.length), ...signatures);
}

const step = (block: Block) => concat(certify(block), toSet(block.next).bytes);

/** `given` holds the sets that the file gives, if they are not those that the header names. */
function skip(trustedHeight: bigint, block: Block, given: Partial<Block> = {}): Uint8Array {
  const { own, next } = { ...block, ...given };
  return concat(certify(block), u32(0), u64(trustedHeight), toSet(own).bytes, toSet(next).bytes);
}

/** Verifies a file without entries, whose header of height 100 is signed by `last`. Returns its count of set changes. */
function verify(genesis: Powers, changes: Uint8Array[], last: Powers): number {
  const header = certify({ height: 100n, own: last, next: last });
  const body = concat(utf8("VIVIMPRF"), header, u32(changes.length), ...changes, u32(0));
  return verifyProof({ chainId: CHAIN, set: toSet(genesis), hash: "" }, concat(body, sha256(body))).basis.setChanges;
}

function expectRefusal(reason: RegExp, ...args: Parameters<typeof verify>): void {
  throws(
    () => verify(...args),
    (error) => error instanceof Invalid && reason.test(error.message),
  );
}

const FIRST = { a: 1, b: 1, c: 1, d: 1 };
const OWN = { a: 1, b: 1, e: 5, f: 5 };
const NEXT = { e: 1, f: 1, g: 1 };
const BLOCK = { height: 20n, own: OWN, next: NEXT };

test("trust passes over a skip, also between other set changes and skips", () => {
  equal(verify(FIRST, [skip(0n, BLOCK)], NEXT), 1);
  const changes = [
    step({ height: 5n, own: { z: 1 }, next: FIRST }),
    skip(5n, BLOCK),
    skip(20n, { height: 30n, own: { f: 1, g: 1, h: 9 }, next: { h: 1 } }),
    step({ height: 40n, own: { h: 1 }, next: { i: 1 } }),
  ];
  equal(verify({ z: 1 }, changes, { i: 1 }), 4);
});

test("a skip may lead back to the trusted set", () => {
  equal(verify(FIRST, [skip(0n, { ...BLOCK, next: FIRST })], FIRST), 1);
});

test("a skip needs signers with more than a third of the trusted power, as the trusted set counts it", () => {
  const reason = /too little of the trusted power/;
  equal(verify({ a: 34, z: 66 }, [skip(0n, BLOCK)], NEXT), 1);
  expectRefusal(reason, { a: 33, z: 66 }, [skip(0n, BLOCK)], NEXT);
  expectRefusal(reason, FIRST, [skip(0n, { ...BLOCK, own: { a: 1_000 } })], NEXT);
  expectRefusal(reason, FIRST, [skip(0n, { ...BLOCK, signers: "aef" })], NEXT);
  expectRefusal(reason, FIRST, [skip(0n, { ...BLOCK, own: { x: 1 } })], NEXT);
});

test("a skip needs a quorum of its header's own set", () => {
  expectRefusal(/have too little power/, FIRST, [skip(0n, { ...BLOCK, signers: "abe" })], NEXT);
  expectRefusal(/names another validator set/, FIRST, [skip(0n, BLOCK, { own: { ...OWN, a: 2 } })], NEXT);
});

test("a skip starts from the previous set change, and lies after it", () => {
  const earlier = (height: bigint) => step({ height, own: { z: 1 }, next: FIRST });
  expectRefusal(/starts from another/, FIRST, [skip(1n, BLOCK)], NEXT);
  expectRefusal(/starts from another/, { z: 1 }, [earlier(5n), skip(0n, BLOCK)], NEXT);
  expectRefusal(/do not ascend/, { z: 1 }, [earlier(20n), skip(20n, BLOCK)], NEXT);
});

test("a skip ends in the new set that its header names, and only that set is trusted then", () => {
  expectRefusal(/another set than the file holds/, FIRST, [skip(0n, BLOCK, { next: { x: 1 } })], { x: 1 });
  expectRefusal(/changes nothing/, FIRST, [skip(0n, { ...BLOCK, next: OWN })], OWN);
  expectRefusal(/names another validator set/, FIRST, [skip(0n, BLOCK)], OWN);
});

test("neither set of a skip may be empty", () => {
  const start = concat(certify(BLOCK), u32(0), u64(0n));
  expectRefusal(/impossible power/, FIRST, [concat(start, u32(0), toSet(NEXT).bytes)], NEXT);
  expectRefusal(/impossible power/, FIRST, [concat(start, toSet(OWN).bytes, u32(0))], NEXT);
});

import assert from "node:assert/strict";
import { createDecipheriv, createHash } from "node:crypto";
import { test } from "node:test";
import { Invalid, toHex } from "@vivim/client/internal/protocol/encoding.ts";
import { keyFromSeed } from "@vivim/client/internal/protocol/signing.ts";
import { CheckpointSet, type Head } from "../src/sync/checkpoint.ts";
import { addIds, toDigest } from "../src/sync/digest.ts";
import { idOf, openChange, type Operation, signOperation, toClock, verifyBatch } from "../src/sync/operation.ts";
import { type LocalReplica, type Peer, Reconciler, toVectorClock } from "../src/sync/reconciler.ts";
import { addWrite, createRegister, listValues, planEdit, type Register } from "../src/sync/register.ts";

const OWNER = { person: "did:vivim:ada", chainId: "test" };
const KEY = await keyFromSeed(new Uint8Array(32).fill(1));
const ARCHIVE_KEY = new Uint8Array(32).fill(2);
const NOW_MS = 1_000_000;
const CHANGE = { name: "new", item: "", value: "hi", replaces: [] };

function write(sequence: bigint, clock = toClock(NOW_MS), owner = OWNER): Promise<Operation> {
  const place = { salt: new Uint8Array(16), sequence, clock, document: "drafts" };
  return signOperation(owner, KEY, ARCHIVE_KEY, place, CHANGE);
}

function merge(...writes: [id: string, clock: bigint, value: string | undefined, ...replaces: string[]][]): Register {
  const register = createRegister();
  for (const [id, clock, value, ...replaces] of writes) addWrite(register, { id, clock, value }, replaces);
  return register;
}

/** A replica in memory, which can play either side. */
function hold(...operations: Operation[]): LocalReplica<Head> & Peer {
  const held = new Map(operations.map((operation) => [operation.id, operation]));
  const listHeads = async () => [...held.values()].map(({ head }) => head);
  const checkpoints = new CheckpointSet([]);
  const readDigest = async () => toDigest(addIds({ sum: 0n, count: 0 }, [...held.keys()]));
  const store: LocalReplica<Head>["store"] = async (batch) => {
    const before = held.size;
    for (const operation of await verifyBatch(batch, OWNER, NOW_MS)) held.set(operation.id, operation);
    return held.size - before;
  };
  return {
    listHeads,
    readDigest,
    readCheckpoints: async () => checkpoints,
    store,
    read: async (id) => held.get(id)!.signed,
    maySend: () => true,
    exchangeState: async () => ({
      digest: await readDigest(),
      clock: { logs: toVectorClock(await listHeads(), checkpoints) },
    }),
    applyChanges: ({ operations }) => store(operations),
    async getChanges({ since }) {
      const later = [...held.values()].filter(({ head }) => head.sequence > (since.logs[head.log] ?? 0n));
      return { operations: later.map(({ signed }) => signed), nextPageToken: "" };
    },
  };
}

test("a register does not depend on the order of its writes, and a value wins over a removal", () => {
  const writes: Parameters<typeof merge> = [
    ["a", 1n, "old"],
    ["b", 2n, "lower id", "a"],
    ["c", 2n, "higher id", "a"],
    ["d", 9n, undefined, "a"],
  ];
  const register = merge(...writes);
  assert.deepEqual(listValues({ register, edit: undefined }), ["higher id", "lower id"]);
  assert.deepEqual(merge(...writes.toReversed(), ...writes), register);
});

test("an edit replaces only what the user has seen, and is none if it changes nothing", () => {
  const entry = { register: merge(["a", 2n, "mine"], ["b", 1n, "theirs"]), edit: undefined };
  const edit = planEdit(entry, "typed", 0, ["mine"]);
  assert.deepEqual(edit?.replaces, ["a"]);
  assert.deepEqual(listValues({ ...entry, edit }), ["typed", "theirs"]);
  assert.deepEqual(planEdit({ ...entry, edit }, "more", 0)?.replaces, ["a"]);
  assert.deepEqual(planEdit(entry, undefined, 0)?.replaces, ["a", "b"]);
  assert.deepEqual(planEdit(entry, "mine", 0, ["theirs"])?.replaces, ["a", "b"]);
  assert.equal(planEdit(entry, "mine", 0, ["mine"]), undefined);
  assert.equal(planEdit(entry, undefined, 0, ["unsent"]), undefined);
});

test("the digest sums little-endian ids modulo 2^256", () => {
  const totals = addIds({ sum: 0n, count: 0 }, ["ff".repeat(32), `0201${"00".repeat(30)}`]);
  const preimage = Buffer.from(`0101${"00".repeat(30)}0000000000000002`, "hex");
  assert.equal(toHex(toDigest(totals)), createHash("sha256").update(preimage).digest("hex"));
});

test("a change is encrypted as the specification says, and opens only in its own body", async () => {
  const { body } = await write(1n, 2n);
  const place = `\0\0\0\x10${"\0".repeat(16)}\0\0\0\0\0\0\0\x01\0\0\0\0\0\0\0\x02`;
  const context = `\0\x11vivim/sync-box/v1\0\x0ddid:vivim:ada\0\x38${body.key}${place}\0\x06drafts`;
  const cipher = createDecipheriv("aes-256-gcm", ARCHIVE_KEY, body.ciphertext.subarray(0, 12));
  cipher.setAAD(Buffer.from(context)).setAuthTag(body.ciphertext.subarray(-16));
  assert.equal(`${cipher.update(body.ciphertext.subarray(12, -16))}${cipher.final()}`, "\x0a\x03new\x1a\x02hi");
  assert.deepEqual(await openChange(body, [ARCHIVE_KEY]), CHANGE);
  assert.equal(await openChange(body, [new Uint8Array(32)]), undefined);
  await assert.rejects(openChange({ ...body, document: "bookmarks" }, [ARCHIVE_KEY]), Invalid);
});

test("one forged, foreign or future operation refuses its batch", async () => {
  const { signed } = await write(1n);
  const refused = [
    { ...(await write(2n)).signed, signature: signed.signature },
    (await write(2n, 1n, { ...OWNER, person: "did:vivim:eve" })).signed,
    (await write(2n, 1n, { ...OWNER, chainId: "other" })).signed,
    (await write(2n, toClock(NOW_MS + 300_001))).signed,
  ];
  for (const bad of refused) await assert.rejects(verifyBatch([signed, bad], OWNER, NOW_MS), Invalid);
  assert.equal((await verifyBatch([signed], OWNER, NOW_MS))[0]?.id, idOf(signed));
});

test("reconciling finds forks, and operations behind a gap", async () => {
  const first = await write(1n);
  const own = hold(first, await write(2n), await write(7n));
  const peer = hold(first, await write(2n), await write(3n), await write(5n));
  assert.equal(await new Reconciler(own, peer).run(), true);
  assert.equal((await own.listHeads()).length, 6);
});

test("reconciling ends if a side keeps operations back, or the node's pages do not end", async () => {
  const operation = await write(1n);
  assert.equal(await new Reconciler({ ...hold(operation), maySend: () => false }, hold()).run(), false);
  const getChanges = async () => ({ operations: [operation.signed], nextPageToken: "more" });
  await assert.rejects(new Reconciler(hold(), { ...hold(operation), getChanges }).run(), /does not end/);
});

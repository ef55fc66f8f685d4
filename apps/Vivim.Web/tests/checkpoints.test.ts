// Runs docs/spec/vectors/sync.json, as CheckpointVectorTests does against the command line's code.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { create, fromJson, type JsonValue, toBinary } from "@bufbuild/protobuf";
import { type SyncCheckpoint, SyncCheckpointSchema } from "@vivim/client/protos/sync_pb.js";
import { Checkpoint, CheckpointSet } from "../src/sync/checkpoint.ts";
import { fits, isWanted } from "../src/sync/compaction.ts";
import { type Held, hidesReplacements, planCheckpoint } from "../src/sync/plan.ts";

type Added = { id: string; log: number; sequence: number; clock: number } & Partial<{
  entry: string;
  isRemoval: boolean;
  replaces: string[];
}>;

type Round = { added: Added[]; refused: string[]; kept: string[]; digest: string };

const vectors: {
  cases: { name: string; idleLogs: number; rounds: Round[] }[];
  invalidAtClock100: { error: string; checkpoint: JsonValue }[];
} = JSON.parse(readFileSync(new URL("../../../docs/spec/vectors/sync.json", import.meta.url), "utf8"));

const DAY_MS = 86_400_000;
const NONE = new CheckpointSet([]);

const hash = (data: string | Uint8Array) => createHash("sha256").update(data).digest("hex");
const nameLog = (log: number) => log.toString(16).padStart(32, "0");
const listIds = (held: Held[]) => held.map(({ id }) => id);

function toHeld({ id, log, sequence, clock, entry, isRemoval = false, replaces = [] }: Added): Held {
  const effect = entry === undefined ? undefined : { entry, isRemoval, replaces: replaces.map(hash) };
  return { id: hash(id), log: nameLog(log), sequence: BigInt(sequence), clock: BigInt(clock), effect };
}

function carry(...messages: SyncCheckpoint[]): CheckpointSet {
  const clock = 1_000_000n;
  const toHead = (n: number) => ({ id: hash(`checkpoint ${n}`), log: nameLog(999), sequence: 1n, clock });
  return new CheckpointSet(messages.map((one, n) => ({ head: toHead(n), checkpoint: new Checkpoint(one, clock) })));
}

const plan = (...held: Held[]) => planCheckpoint(NONE, held, nameLog(1)).message;

for (const { name, idleLogs, rounds } of vectors.cases) {
  test(name, () => {
    let previous = NONE;
    let held = Array.from({ length: idleLogs }, (_, i) =>
      toHeld({ id: `idle ${i + 1}`, log: 10_001 + i, sequence: 1, clock: i + 1, entry: "idle", isRemoval: true }),
    );
    for (const round of rounds) {
      const added = round.added.map(toHeld);
      const { message, kept } = planCheckpoint(previous, [...held, ...added], nameLog(1));
      assert.deepEqual(listIds(added.filter((head) => previous.drops(head))), round.refused.map(hash));
      assert.deepEqual(listIds(kept), round.kept.map(hash));
      assert.equal(hash(toBinary(SyncCheckpointSchema, message)), round.digest);
      previous = carry(message);
      held = [...held, ...added].filter((head) => !previous.drops(head));
      assert.deepEqual(listIds(held).sort(), listIds(kept).sort());
    }
  });
}

test("invalid checkpoints are refused with their fault", () => {
  for (const { error, checkpoint } of vectors.invalidAtClock100) {
    const parse = () => new Checkpoint(fromJson(SyncCheckpointSchema, checkpoint), 100n);
    assert.throws(parse, { message: `its checkpoint ${error}` });
  }
});

test("a checkpoint waits for what it keeps, unless a concurrent one drops that", () => {
  const first = toHeld({ id: "first", log: 1, sequence: 1, clock: 10, entry: "x" });
  const second = toHeld({ id: "second", log: 2, sequence: 1, clock: 20, entry: "x", replaces: ["first"] });
  assert.equal(carry(plan(first)).isHeldBy([second]), false);
  assert.equal(carry(plan(first), plan(first, second)).isHeldBy([second]), true);
  assert.equal(hidesReplacements([first, second]), false);
  assert.equal(hidesReplacements([{ ...first, effect: undefined }, second]), true);
});

test("an unsent operation is overlooked only if the covered log ends with another store's", () => {
  const removal = toHeld({ id: "seen", log: 1, sequence: 1, clock: 20, entry: "x", isRemoval: true });
  const fork = toHeld({ id: "fork", log: 1, sequence: 1, clock: 10, entry: "y" });
  assert.equal(carry(plan(removal)).overlooks(removal, new Set([removal.clock])), false);
  assert.equal(carry(plan(removal)).overlooks(fork, new Set([fork.clock])), true);
});

test("compaction is due after a week or 500 changes", () => {
  const held = Array.from({ length: 500 }, (_, i) => toHeld({ id: `${i}`, log: 1, sequence: i + 1, clock: i + 1 }));
  assert.equal(isWanted("when-due", NONE, held.slice(1), 6 * DAY_MS), false);
  assert.equal(isWanted("when-due", NONE, held.slice(1), 8 * DAY_MS), true);
  assert.equal(isWanted("when-due", NONE, held, 0), true);
  assert.equal(isWanted("now", carry(plan(...held)), held, 0), false);
  assert.equal(fits(create(SyncCheckpointSchema), 1_000, 1_000), false);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { canRestore, parseDeletion } from "../src/protocol/deletion.ts";
import { concat, u64 } from "../src/protocol/encoding.ts";

test("a deleted account can be restored up to and including its 72nd hour", () => {
  const deletion = parseDeletion(concat(u64(7n), u64(1_000n)));
  assert.deepEqual(deletion, { timeMs: 1_000, openUntilMs: 259_201_000 });
  assert.ok(canRestore(deletion, 259_201_000));
  assert.ok(!canRestore(deletion, 259_201_001));
});

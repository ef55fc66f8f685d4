import assert from "node:assert/strict";
import { test } from "node:test";
import {
  choosePrevious,
  type KeyHistory,
  type KeyOperation,
  UNDO_WINDOW_MS,
} from "@vivim/client/internal/protocol/key-history.ts";
import { advanceWatch, beginLateWatch, beginWatch, listNewOperations, type Snapshot } from "../src/keys/alarms.ts";

type Step = [signerRank: number, strongest: string, signingKey: string];

const HOUR_MS = 3_600_000;

/** The registration names the keys "code" and "first". Operation N follows at hour N. */
function createHistory(steps: Step[], timeMs = steps.length * HOUR_MS): KeyHistory {
  const operations = [[0, "code", "first"] as Step, ...steps].map(
    ([signerRank, strongest, signingKey], number): KeyOperation => ({
      number,
      previous: Math.max(0, number - 1),
      signerRank,
      signingKey,
      rotationKeys: [strongest, signingKey],
      timeMs: number * HOUR_MS,
      isUndone: false,
    }),
  );
  return { operations, timeMs };
}

function createSnapshot(history: KeyHistory, devices: string[], height = 10n): Snapshot {
  return { history, devices: devices.map((key) => ({ key, name: `name of ${key}` })), height };
}

test("a recovery follows the latest operation while the code is in control, and an undo the oldest", () => {
  const history = createHistory([
    [1, "code", "second"],
    [1, "code", "third"],
  ]);
  assert.equal(choosePrevious(history, "code", false)?.number, 2);
  assert.equal(choosePrevious(history, "code", true)?.number, 0);
  assert.equal(choosePrevious(createHistory([]), "code", true)?.number, 0);
});

test("a recovery undoes a displaced code until the window closes", () => {
  const steps: Step[] = [
    [1, "thief", "second"],
    [0, "thief", "third"],
  ];
  assert.equal(choosePrevious(createHistory(steps, HOUR_MS + UNDO_WINDOW_MS), "code", false)?.number, 0);
  assert.equal(choosePrevious(createHistory(steps, HOUR_MS + UNDO_WINDOW_MS + 1), "code", true), undefined);
});

test("a recovery undoes the operations with which a thief has used up the window's sixteen", () => {
  const steps = Array.from({ length: 16 }, (_, index): Step => [1, "code", `key ${index}`]);
  assert.equal(choosePrevious(createHistory(steps.slice(1)), "code", false)?.number, 15);
  assert.equal(choosePrevious(createHistory(steps), "code", false)?.number, 0);
});

test("a code that has replaced itself is void at once", () => {
  const history = createHistory([[0, "new code", "second"]]);
  assert.equal(choosePrevious(history, "code", true), undefined);
  assert.equal(choosePrevious(history, "new code", false)?.number, 1);
});

test("an operation that keeps this browser's signing key is not its own", () => {
  const history = createHistory([[1, "thief", "first"]]);
  const snapshot = createSnapshot(history, []);
  assert.equal(listNewOperations(beginWatch(snapshot, "first"), history).length, 1);
  assert.equal(listNewOperations(beginLateWatch(snapshot, "first"), history).length, 1);
});

test("a newly linked browser, and one with data written by 0.1, know what exists", () => {
  const snapshot = createSnapshot(createHistory([[1, "code", "second"]]), ["old", "own"]);
  for (const watch of [
    beginWatch(snapshot, "own"),
    beginLateWatch(snapshot, "own"),
    beginLateWatch(snapshot, "second"),
  ]) {
    assert.deepEqual(listNewOperations(watch, snapshot.history), []);
    assert.deepEqual(advanceWatch(watch, snapshot, []).newDevices, []);
  }
});

test("a signed-out browser with data written by 0.1 warns only of what can still be undone", () => {
  for (const [timeMs, count] of [
    [HOUR_MS, 1],
    [2 * UNDO_WINDOW_MS, 0],
  ]) {
    const history = createHistory([[1, "code", "second"]], timeMs);
    assert.equal(listNewOperations(beginLateWatch(createSnapshot(history, []), "revoked"), history).length, count);
  }
});

test("a device is new unless this browser has approved it, and stays so when it is removed", () => {
  const history = createHistory([]);
  let watch = { ...beginWatch(createSnapshot(history, []), "first"), approved: ["mine"] };
  watch = advanceWatch(watch, createSnapshot(history, ["mine", "theirs"], 11n), ["mine", "theirs", "brief"]);
  watch = advanceWatch(watch, createSnapshot(history, [], 12n), []);
  assert.deepEqual(watch.newDevices, [
    { key: "theirs", name: "name of theirs" },
    { key: "brief", name: undefined },
  ]);
  // A lost device's consent is public, so a thief can add it again.
  assert.equal(advanceWatch(watch, createSnapshot(history, ["mine"], 13n), []).newDevices.length, 3);
  assert.equal(advanceWatch(watch, createSnapshot(history, ["mine"], 11n), []), watch);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { isLong, scaleDown } from "../src/pictures/size.ts";

const scale = (width: number, height: number) => Object.values(scaleDown({ width, height }, 2_048));

test("a photo is scaled to the longest side, and never up", () => {
  assert.deepEqual(scale(4_032, 3_024), [2_048, 1_536]);
  assert.deepEqual(scale(120, 80), [120, 80]);
});

test("a long screenshot and a panorama keep a legible short side", () => {
  assert.deepEqual(scale(1_080, 12_000), [1_024, 11_378]);
  assert.deepEqual(scale(9_000, 800), [9_000, 800]);
});

test("no picture outgrows a canvas, or loses a side", () => {
  assert.deepEqual(scale(2_000, 64_000), [512, 16_384]);
  assert.deepEqual(scale(1, 60_000), [1, 16_384]);
});

test("a screenshot of one screen is not long", () => {
  assert.ok(!isLong({ width: 1_080, height: 2_520 }));
  assert.ok(isLong({ width: 1_080, height: 4_000 }));
});

import assert from "node:assert/strict";
import { test } from "node:test";
import {
  concealBody,
  concealPost,
  inheritWarning,
  joinWarning,
  splitWarning,
  validateWarning,
  writeWarned,
} from "../src/posts/content-warning.ts";

test("a first line that begins with “CW: ” is the warning", () => {
  for (const [text, warning, body] of [
    ["CW: food\n\nPlums", "food", "Plums"],
    ["CW:   food \t\nPlums\n\nPears", "food", "Plums\n\nPears"],
    ["CW: food\n\n\n\n  Plums", "food", "  Plums"],
    ["CW: food\n \nPlums", "food", " \nPlums"],
    ["CW: food", "food", ""],
    ["CW: CW: a\n\nCW: b", "CW: a", "CW: b"],
  ] as const) {
    assert.deepEqual(splitWarning(text), { warning, body });
  }
});

test("no other text has a warning", () => {
  for (const text of [
    "",
    "CW:food\nPlums",
    "cw: food",
    " CW: food",
    "\nCW: food",
    "CW: \nPlums",
    "CW:  \t\nPlums",
    "A\nCW: b",
  ]) {
    assert.deepEqual(splitWarning(text), { warning: "", body: text });
    assert.equal(concealBody(text), text);
  }
});

test("a typed warning is published on one line, and a blank one not at all", () => {
  assert.equal(writeWarned({ warning: " food\u2028and\tdrink ", body: "Plums" }), "CW: food and drink\n\nPlums");
  assert.equal(joinWarning({ warning: " ", body: "Plums" }), "Plums");
  assert.equal(joinWarning({ warning: "food", body: "" }), "CW: food");
  assert.throws(() => writeWarned({ warning: "a".repeat(201), body: "Plums" }), /This one has 201/);
});

test("the limit counts characters, and a reply inherits no more", () => {
  assert.equal(validateWarning("🍑".repeat(200)), undefined);
  assert.equal(inheritWarning("🍑".repeat(201)), "🍑".repeat(200));
});

test("a preview shows only the warning", () => {
  assert.equal(concealBody("CW: food\n\nPlums"), "CW: food");
  assert.equal(concealPost("Plums", "food"), "CW: food");
  assert.equal(concealPost("CW: food\n\nPlums", ""), "CW: food\n\nPlums");
});

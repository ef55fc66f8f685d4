import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { listArguments, revealInvisible } from "../src/grants/arguments.ts";

test("arguments are listed whole, with their strings unescaped", () => {
  deepEqual(listArguments('{"text":"a\\n\\u003cb>","unfollow":false,"attachments":[{"alt":""}],"__proto__":null}'), [
    ["text", "a\n<b>"],
    ["unfollow", "false"],
    ["attachments", '[\n  {\n    "alt": ""\n  }\n]'],
    ["__proto__", "null"],
  ]);
});

test("arguments that are no object are shown as they came", () => {
  for (const json of ['{"text":', "[1]", "null"]) deepEqual(listArguments(json), [["arguments", json]]);
});

test("invisible characters are named, and visible ones stay", () => {
  deepEqual(revealInvisible("é 😀\nשלום\u202e\u{e0041}x\r\u00a0\u3164\u2800\ud800"), [
    { text: "é 😀\nשלום", isInvisible: false },
    { text: "U+202E U+E0041", isInvisible: true },
    { text: "x", isInvisible: false },
    { text: "U+000D U+00A0 U+3164 U+2800 U+D800", isInvisible: true },
  ]);
});

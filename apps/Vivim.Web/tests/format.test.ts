import { equal } from "node:assert/strict";
import { test } from "node:test";
import { formatCall } from "../src/operate/format.ts";

test("a call shows its invisible characters as JSON escapes", () => {
  const call = { tool: "send", arguments: '{"to":"é\u202e\u{e0041}"}' };
  equal(formatCall(call), 'send {"to":"é\\u202e\\udb40\\udc41"}');
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { describeAlert, parseAlert } from "../src/web-push/alert.ts";

const CIRCLE = `circle:${"a".repeat(64)}`;

test("a notification opens its chat or post, and a call does not replace a chat's messages", () => {
  const message = describeAlert({ kind: "message", timeMs: 1, chat: CIRCLE, name: "Olaf" }, "choir");
  const call = describeAlert({ kind: "call", timeMs: 1, chat: CIRCLE, name: "Olaf" });
  assert.equal(message.path, `/chat/${CIRCLE}`);
  assert.equal(call.path, message.path);
  assert.notEqual(call.tag, message.tag);
  assert.match(call.title, /A circle/);
  assert.equal(describeAlert({ kind: "reply", timeMs: 1, post: "ab" }).path, "/post/ab");
});

test("a name cannot reorder or extend a notification's words", () => {
  const { title } = describeAlert({ kind: "mention", timeMs: 1, name: "Eve\u202e\nyour bank" });
  assert.equal(title, "\u2068Eve\ufffd your bank\u2069 mentioned you");
  assert.equal(describeAlert({ kind: "mention", timeMs: 1, name: "\u200b" }).title, "Somebody mentioned you");
});

test("any payload leads to a notification", () => {
  for (const text of ["", "null", "[]", "{", '{"kind":"of a newer node"}   ']) {
    assert.equal(describeAlert(parseAlert(text)).title, "VIVIM", text);
  }
});

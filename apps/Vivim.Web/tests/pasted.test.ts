import assert from "node:assert/strict";
import { test } from "node:test";
import { identifierOf, parseDid, parseShortDid } from "@vivim/client/internal/protocol/did.ts";
import { parsePostId } from "@vivim/client/internal/protocol/pasted.ts";
import { formatCode, parseCode } from "@vivim/client/internal/protocol/recovery.ts";
import { parseDeviceRequest } from "@vivim/client/internal/protocol/signing.ts";
import { cleanName, cleanText, shortDid } from "../src/text/plain.ts";

const DID = `did:vivim:b${"abc234".repeat(8)}xyza`;

/** The forms in which a code may arrive. */
function mangle(code: string): string[] {
  const wrap = (separator: string) => code.replace(/.{10}/g, `$&${separator}`);
  return [
    code,
    ...[..."\u2010\u2011\u2013\u2014\u2212\u30fc"].map((dash) => code.replaceAll("-", dash)),
    ...[..."\u00a0\u202f\u200b\u2060\u00ad\u200e\u200f\u0085\u2028", "\r\n", "\n> > "].map(wrap),
    ...['""', "''", "``", "“”", "„“", "«»", "「」", "<>", "()", "\u2066\u2069"].map(([a, b]) => `${a}${code}${b}.`),
    `\ufeff${code}。\n`,
    `\`\`\`\n${code}\n\`\`\``,
    code.replace(/./g, (character) => String.fromCharCode(character.charCodeAt(0) + 0xfee0)),
    code.replace(/^./, (first) => first.toUpperCase()),
  ];
}

test("a pasted recovery code survives, and a typing error is still found", () => {
  const secret = new Uint8Array(16).fill(7);
  const code = formatCode(secret, identifierOf(DID));
  for (const pasted of mangle(code)) assert.deepEqual(parseCode(pasted)?.secret, secret, pasted);
  for (const pasted of mangle(`Z${code.slice(1)}`)) assert.equal(parseCode(pasted), undefined, pasted);
});

test("a pasted device request keeps its case, hyphens and underscores", () => {
  const request = `device:-${"aB_9-x--Z".repeat(14)}-`;
  const expected = parseDeviceRequest(request);
  assert.ok(expected);
  const joined = [request.replaceAll("--", "\u2014"), request.replaceAll("--", "\u2013")];
  for (const pasted of [...mangle(request), ...joined]) assert.deepEqual(parseDeviceRequest(pasted), expected, pasted);
  assert.equal(parseDeviceRequest(request.slice(0, -1)), undefined);
});

test("a pasted DID, short DID or post id survives", () => {
  const id = "0123456789abcdef".repeat(4);
  const prefix = identifierOf(DID).slice(0, 10);
  for (const pasted of [...mangle(DID), `@${DID}`, DID.toUpperCase()]) assert.equal(parseDid(pasted), DID, pasted);
  for (const pasted of mangle(shortDid(DID))) assert.deepEqual(parseShortDid(pasted), prefix, pasted);
  for (const pasted of [...mangle(id), id.toUpperCase()]) assert.equal(parsePostId(pasted), id, pasted);
  assert.equal(parseDid(`${DID}a`), undefined);
  assert.equal(parsePostId(`${id}0`), undefined);
});

test("each kind of line break becomes one line feed, and in a name a space", () => {
  for (const lineBreak of ["\r\n", ..."\n\r\v\f\u0085\u2028\u2029"]) {
    assert.equal(cleanText(`\ufeffone${lineBreak}${lineBreak}two\0${lineBreak}`), "one\n\ntwo");
    assert.equal(cleanName(`Ada${lineBreak}King`), "Ada King");
  }
});

test("a text that shows nothing is empty, and any other keeps its invisible characters", () => {
  for (const blank of [" \n\t", "\u200b", "\u00ad\u200f", "\u3164", "\u2800", "\ufe0f", "\ufffc", "\u0085\0"]) {
    assert.equal(cleanText(blank), "");
  }
  for (const text of [".", "a\tb", "👩‍👧", "می\u200cروم", "שלום!\u200f"]) assert.equal(cleanText(text), text);
});

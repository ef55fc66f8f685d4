import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { didVivim } from "@vivim/client/internal/protocol/did.ts";
import { isEndOfCode } from "@vivim/client/internal/protocol/recovery.ts";
import { deviceCheck } from "@vivim/client/internal/protocol/signing.ts";
import { getAccountPath, getRequestPath, parseAccountLink, readFragment } from "../src/identity/links.ts";

const fill = (byte: number) => new Uint8Array(32).fill(byte);
const DID = didVivim(fill(1));
const CODE = "7Q2M-0000-0000-0000-0000-0000-0000-0000-0000-XXXX-A10B-9ZKD";

test("a saved code is checked by its end or as a whole, however it is typed", () => {
  for (const typed of [
    "A10B-9ZKD",
    " a10b 9zkd\n",
    "alob9zkd",
    "AIOB–9ZKD",
    "XXXXA10B9ZKD",
    `“${CODE.toLowerCase()}”`,
  ]) {
    assert.ok(isEndOfCode(typed, CODE), typed);
  }
  for (const typed of ["", "--------", "9ZKD", "10B-9ZKD", "A10B-9ZKE", "7Q2M-0000", `8${CODE.slice(1)}`]) {
    assert.ok(!isEndOfCode(typed, CODE), typed);
  }
});

test("a device's check is the specified hash of its account and its key", () => {
  const input = Buffer.concat([Buffer.from("\0\x15vivim/device-check/v1"), fill(1), fill(2)]);
  const digits = `${BigInt(`0x${createHash("sha256").update(input).digest("hex")}`)}`.slice(-25);
  assert.deepEqual(deviceCheck(DID, fill(2)).split(" "), digits.match(/.{5}/g));
  assert.notEqual(deviceCheck(DID, fill(3)), deviceCheck(DID, fill(2)));
  assert.notEqual(deviceCheck(didVivim(fill(3)), fill(2)), deviceCheck(DID, fill(2)));
});

test("the links of linking give back what they hold", () => {
  assert.equal(parseAccountLink(`https://node.example${getAccountPath(DID)}`), DID);
  assert.equal(parseAccountLink(getAccountPath(encodeURIComponent(DID))), DID);
  assert.equal(parseAccountLink("/sign-in/approval#did:vivim:b"), undefined);
  assert.equal(readFragment(`https://node.example${getRequestPath("device:a-_")}`), "device:a-_");
  assert.equal(readFragment("device:a-_"), "device:a-_");
});

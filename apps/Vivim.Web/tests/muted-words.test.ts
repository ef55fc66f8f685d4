// Runs the muted words of docs/spec/vectors/documents.json, which the node's tests run too.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { canMute, createMuteMatcher } from "../src/text/muting.ts";

type Case = { muted: string; hides: string[]; spares: string[] };

const { mutedWords }: { mutedWords: Case[] } = JSON.parse(
  readFileSync(new URL("../../../docs/spec/vectors/documents.json", import.meta.url), "utf8"),
);

function check(cases: Case[]): void {
  for (const { muted, hides, spares } of cases) {
    assert.deepEqual([...hides, ...spares].filter(createMuteMatcher([muted])), hides, muted);
  }
}

test("muted words hide and spare what the vectors say", () => check(mutedWords));

test("signs, marks and links hide no more than was meant", () =>
  check([
    { muted: "cats", hides: ["cats+dogs", "Wait...cats", "@cats", "ca\u00adts", "Cats™"], spares: ["bobcats"] },
    { muted: ".net", hides: ["(.NET)", "新しい.NET"], spares: ["Wait...net"] },
    { muted: "c#", hides: ["C#を学ぶ"], spares: ["C", "c#sharp"] },
    { muted: "か", hides: ["かさ"], spares: ["がっこう"] },
    { muted: "ก", hides: ["กา"], spares: ["กิน"] },
    { muted: "sık", hides: ["Sık"], spares: ["sik"] },
    { muted: "€", hides: ["Only 5€"], spares: ["$5"] },
    { muted: "1", hides: ["1 more"], spares: ["1️⃣"] },
    { muted: "https://www.example.com", hides: ["See example.com/ferry"], spares: ["www.example.org"] },
    { muted: "!!!", hides: [], spares: ["", "!!!"] },
  ]));

test("a muted word needs a letter, a digit or an emoji", () => {
  assert.deepEqual(["?!", "#", "\u200b", "c++", "7", "🇸🇪"].filter(canMute), ["c++", "7", "🇸🇪"]);
});

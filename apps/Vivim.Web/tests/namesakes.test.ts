import assert from "node:assert/strict";
import { test } from "node:test";
import { Namesakes } from "../src/people/namesakes.ts";

function isConfused(known: string, name: string): boolean {
  const namesakes = new Namesakes();
  namesakes.add("friend", known);
  return namesakes.isAmbiguous("stranger", name);
}

test("a name that looks like a known one is ambiguous", () => {
  for (const name of [
    "Tekla Sund",
    "tekla  sund",
    "TekIa Sund",
    "Tek1a_Sund ✨",
    "Tékla\u200b Sund",
    "𝐓𝐞𝐤𝐥𝐚 Ｓund",
    "ᴛᴇᴋʟᴀ ꜱᴜɴᴅ",
  ]) {
    assert.ok(isConfused("Tekla Sund", name), name);
  }
  assert.ok(isConfused("Mara", "Мага"));
  assert.ok(isConfused("ANNA", "ΑΝΝΑ"));
  assert.ok(isConfused("Emma", "Ernma"));
  assert.ok(isConfused("محمد", "مُحَمَّد"));
});

test("other names stand alone, in any script", () => {
  for (const name of ["Tekla", "Tekla Sunde", "Ольга Berg", "山田 太郎", "J. R. Ek", "Wolfeschlegelstein", "🦊"]) {
    assert.ok(!isConfused("Tekla Sund", name), name);
  }
  assert.ok(!isConfused("🐻", "🦊"));
});

test("no name, the app's own words, a mixed word and a false id are ambiguous by themselves", () => {
  for (const name of ["", "\u3164", "Y0u", "Assistant", "Ꭲekla", "Tekla bz2wg266ggv6mdf3w", "Tekla ✓ tekla.example"]) {
    assert.ok(new Namesakes().isAmbiguous("stranger", name), name);
  }
});

test("nobody is their own namesake, and a new name frees the old one", () => {
  const namesakes = new Namesakes();
  assert.ok(namesakes.add("a", "Ada"));
  assert.ok(!namesakes.add("a", "Ada"));
  assert.ok(!namesakes.isAmbiguous("a", "Ada"));
  namesakes.add("b", "Ada");
  assert.ok(namesakes.isAmbiguous("a", "Ada"));
  namesakes.add("b", "Bea");
  assert.ok(!namesakes.isAmbiguous("a", "Ada"));
});

// A draft on top of a revision that another device changes.
import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { type Based, beginDraft, keepOwn, type Part, rebase, takeNewer, textPart } from "../src/compose/rebase.ts";

type Profile = { name: string; about: string };

const ABOUT: Part<Profile> = textPart("about", "about");
const PARTS: Part<Profile>[] = [textPart("name", "name"), ABOUT];
const FIRST = { name: "Alma", about: "Potter" };
const TYPED = { ...beginDraft(FIRST, PARTS), about: "Potter and poet" };

function show(stored: Based<Profile>, present: Profile): string[] {
  const { draft, conflicts } = rebase(stored, present, PARTS);
  return [draft.name, draft.about, ...conflicts.map(({ label }) => label)];
}

test("a part that the user has not changed follows the present revision", () => {
  deepEqual(show(TYPED, FIRST), ["Alma", "Potter and poet"]);
  deepEqual(show(TYPED, { ...FIRST, name: "Alma Berg" }), ["Alma Berg", "Potter and poet"]);
});

test("a part that both have changed keeps the typed text, and waits for a choice", () => {
  const present = { ...FIRST, about: "Baker" };
  deepEqual(show(TYPED, present), ["Alma", "Potter and poet", "about"]);
  deepEqual(show(takeNewer(TYPED, present, ABOUT), present), ["Alma", "Baker"]);
  deepEqual(show(keepOwn(TYPED, present, ABOUT), present), ["Alma", "Potter and poet"]);
});

test("a choice holds only for the revision that the user has seen", () => {
  const kept = keepOwn(TYPED, { ...FIRST, about: "Baker" }, ABOUT);
  deepEqual(show(kept, { ...FIRST, about: "" }), ["Alma", "Potter and poet", "about"]);
});

test("the same change on both devices is no conflict", () => {
  deepEqual(show(TYPED, { ...FIRST, about: "Potter and poet" }), ["Alma", "Potter and poet"]);
});

test("a draft of 0.2.0, whose revision is unknown, asks about each difference", () => {
  deepEqual(show({ name: "Alma", about: "Poet" }, FIRST), ["Alma", "Poet", "about"]);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { createPhraseMatcher } from "../src/text/matcher.ts";

const CASES: [phrase: string, text: string, isMatch: boolean][] = [
  ["cat", "My CAT, again", true],
  ["cat", "A catalogue of bobcats", false],
  ["#viet", "Back from Việt Nam", true],
  ["season finale", "The season\nfinale!", true],
  ["season finale", "The finale of the season", false],
  ["東京", "明日は東京へ行く", true],
  ["か", "がっこう", false],
  ["서울", "서울에서", true],
  ["👍", "Fine👍🏽", true],
  ["🇩🇪", "🇧🇩🇪🇸", false],
  ["https://www.example.com", "See example.com/ferry", true],
  ["!!!", "", false],
];

test("a muted phrase matches whole words in a row, and any run of a script without spaces", () => {
  for (const [phrase, text, isMatch] of CASES) {
    assert.equal(createPhraseMatcher([phrase])(text), isMatch, `${phrase} in ${text}`);
  }
});

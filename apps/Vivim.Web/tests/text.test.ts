import assert from "node:assert/strict";
import { test } from "node:test";
import { isLater } from "@vivim/client/internal/node/cursor.ts";
import { listMentions } from "@vivim/client/internal/posts/mentions.ts";
import { getSearchHref, hasSearchTerms, joinAuthor, matchesQuery, splitAuthor } from "../src/search/query.ts";
import { formatAge } from "../src/text/format.ts";
import {
  adoptTypedName,
  decodeMentions,
  type EditableText,
  encodeMentions,
  filterByQuery,
  findMentionQuery,
  insertMention,
} from "../src/text/mentions.ts";
import { excerpt, formatName, neutralizeBidi } from "../src/text/plain.ts";
import { splitText } from "../src/text/segments.ts";

const ADA = `did:vivim:b${"a".repeat(52)}`;
const OTHER = `did:vivim:b${"q".repeat(52)}`;
const EMPTY: EditableText = { text: "", mentions: {} };

function appendMention(value: EditableText, did: string, name: string): EditableText {
  const text = `${value.text}@`;
  const query = findMentionQuery(text, text.length);
  assert.ok(query);
  return insertMention({ ...value, text }, query, { did, name }).value;
}

test("a text splits into runs, mentions and links", () => {
  assert.deepEqual(splitText(`Hi @${ADA}, see www.example.org.`), [
    { kind: "text", text: "Hi " },
    { kind: "mention", did: ADA },
    { kind: "text", text: ", see " },
    { kind: "link", href: "https://www.example.org/", host: "www.example.org", path: "" },
    { kind: "text", text: "." },
  ]);
});

test("hashtags are found in every script, but not in links, numbers or words", () => {
  const listHashtags = (text: string) => splitText(text).flatMap((one) => (one.kind === "hashtag" ? [one.text] : []));
  for (const tag of ["#Việt", "#cafe\u0301", "#2026_plans", "#हिन्दी", "#می\u200cروم", "＃ラーメン", "#ไทย", "#Київ"]) {
    for (const text of [tag, `(${tag}).`, `見て${tag}、次`]) assert.deepEqual(listHashtags(text), [tag], text);
  }
  assert.deepEqual(listHashtags("C#sharp, #1, # a, #\ufe0f\u20e3 https://example.org/?a=#top"), []);
});

test("a query reaches its address unchanged", () => {
  for (const query of ["#a b", "100% &q=c++", "%41", "https://example.org/?a=1&b#c", "🎉", "ệ".repeat(2_000)]) {
    assert.equal(new URL(getSearchHref(query), "http://localhost").searchParams.get("q"), query);
  }
  const paths = ["Ada", "#ada", "https://example.org", "🎉"].map((query) => getSearchHref(query).split("?")[0]);
  assert.deepEqual(paths, ["/search", "/search/posts", "/search/posts", "/search/posts"]);
});

test("a query keeps its author apart, and its hashtag matches only that tag in a private post", () => {
  for (const words of ["", " a  b "]) assert.deepEqual(splitAuthor(joinAuthor(ADA, words)), { author: ADA, words });
  const finds = (query: string) => matchesQuery(query, ADA, "Half time #Match_day");
  assert.ok(["half", "#match_day time", joinAuthor(ADA, "half")].every(finds));
  assert.ok(!["#match", "#half", joinAuthor(OTHER, "half")].some(finds));
});

test("an emoji is enough for a search, and punctuation is not", () => {
  assert.ok(["🎉", "❤", "🇳🇴", "#\ufe0f\u20e3", "#a"].every(hasSearchTerms));
  assert.ok(!["", "#", "?!"].some(hasSearchTerms));
});

test("a link to a profile mentions nobody", () => {
  assert.deepEqual(listMentions(`https://example.org/profile/${ADA} @${OTHER} ${OTHER}`), [OTHER]);
});

test("bidi overrides become visible, and right-to-left text stays as it is", () => {
  assert.equal(neutralizeBidi("a\u202eb\u2069c"), "a\ufffdb\ufffdc");
  assert.equal(neutralizeBidi("שלום\u200f!"), "שלום\u200f!");
});

test("a name is one visible line", () => {
  assert.equal(formatName(" Ada\u2029 King "), "Ada King");
  assert.equal(formatName("\u200b\u3164 "), "Unnamed");
});

test("an excerpt cuts between whole characters", () => {
  assert.equal(excerpt("🇳🇴🇵🇹🇬🇭", 2), "🇳🇴🇵🇹…");
  assert.equal(excerpt("ab", 2), "ab");
  assert.equal(excerpt("👩🏽‍❤️‍💋‍👨🏿", 1), "👩🏽‍❤️‍💋‍👨🏿");
});

test("the picker opens for the word at the caret, but not for an email address", () => {
  assert.deepEqual(findMentionQuery("Hi @Zoë there", 7), { query: "Zoë", start: 3, end: 7 });
  assert.equal(findMentionQuery("ada@example", 11), undefined);
  assert.equal(findMentionQuery("Meet @ noon", 11), undefined);
  assert.equal(findMentionQuery("@Ada, hello", 11), undefined);
});

test("the picker follows a name across its words, and closes when the sentence goes on", () => {
  const people = ["Tekla Sund", "Tekla Öberg", "Anna Tekla Sund"].map((name) => ({ did: ADA, name }));
  const offer = (text: string) => filterByQuery(people, findMentionQuery(text, text.length)!.query).length;
  const texts = ["@Tekla", "@Tekla ", "@tekla su", "@Tekla Ob", "@Tekla Sund ", "@Tekla thanks", "@Tekla."];
  assert.deepEqual(texts.map(offer), [3, 3, 2, 1, 0, 0, 0]);
});

test("a full name that is typed out is a mention, unless two people have it", () => {
  const tekla = { did: ADA, name: "Tekla Sund" };
  const type = (text: string, people: (typeof tekla)[]) =>
    encodeMentions(adoptTypedName({ text, mentions: {} }, findMentionQuery(text, text.length)!, people));
  assert.equal(type("Hi @tekla sund and all", [tekla]), `Hi @${ADA} and all`);
  assert.equal(type("@Tekla Sundberg", [tekla]), "@Tekla Sundberg");
  assert.equal(type("@Tekla Sund", [tekla, { ...tekla, did: OTHER }]), "@Tekla Sund");
});

test("two people of one name stay two mentions", () => {
  const value = appendMention(appendMention(EMPTY, ADA, "Ada"), OTHER, "Ada");
  assert.equal(encodeMentions(value), `@${ADA} @${OTHER} `);
});

test("a name may hold the syntax of a pattern", () => {
  assert.equal(encodeMentions(appendMention(EMPTY, ADA, "(.*) $& [\\")), `@${ADA} `);
});

test("a label within a longer word mentions nobody", () => {
  assert.equal(encodeMentions({ text: "@Adam x@Ada @Ada's", mentions: { "@Ada": ADA } }), `@Adam x@Ada @${ADA}'s`);
});

test("editing keeps mentions as mentions, and plain text as plain text", () => {
  const text = `@Ada is not @${ADA} or @${OTHER}`;
  const editable = decodeMentions(text, (did) => (did === ADA ? "Ada" : undefined));
  assert.ok(!editable.text.includes(ADA));
  assert.equal(encodeMentions(editable), text);
});

test("ages round down, and a clock that is behind shows now", () => {
  const ages = [-5, 59, 60, 3_599, 3_600, 86_400].map((seconds) => formatAge(0, seconds * 1_000));
  assert.deepEqual(ages, ["now", "now", "1m", "59m", "1h", "1d"]);
});

test("cursors compare as numbers", () => {
  assert.ok(isLater("10:0", "9:12"));
  assert.ok(isLater("9:12", "9:2"));
  assert.ok(isLater("1:0", ""));
  assert.ok(!isLater("9:2", "9:2"));
});

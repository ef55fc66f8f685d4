// Finds the hashtags of a text: docs/spec/social.md#hashtags.
import { utf8 } from "./encoding.ts";

/** A hashtag without its sign. `start` and `end` are its place in the text, with the sign. */
export type FoundTag = { tag: string; start: number; end: number };

export const MAX_TAGS = 64;
export const MAX_TAG_BYTES = 128;

const WORD = /\P{White_Space}+/gu;
const HASHTAG =
  /(?<![A-Za-z\d_/&#=])[#＃]((?:[·・\u200c\u200d]|[\p{L}\p{Mn}\p{Mc}\p{Nd}_])*[\p{L}\p{Mn}\p{Mc}\p{Nd}_])/gu;

/** Finds each hashtag that fits into a document. */
export function findHashtags(text: string): FoundTag[] {
  const words = [...text.matchAll(WORD)].filter(([word]) => !word.includes("://"));
  return words.flatMap((word) =>
    [...word[0].matchAll(HASHTAG)].flatMap(({ 1: tag = "", index }) => {
      const start = word.index + index;
      return /\p{L}/u.test(tag) && utf8(tag).length <= MAX_TAG_BYTES ? { tag, start, end: start + 1 + tag.length } : [];
    }),
  );
}

/** The tags that a document lists for these texts. */
export function listTags(...texts: string[]): string[] {
  return [...new Set(texts.flatMap(findHashtags).map(({ tag }) => tag))].slice(0, MAX_TAGS);
}

/** Whether a text, without the sign, is one whole hashtag. */
export function isTag(text: string): boolean {
  return findHashtags(`#${text}`)[0]?.tag === text;
}

/** Whether two tags have one feed. The way through capitals folds what lower case alone keeps apart, such as ß and ss. */
export function isSameTag(a: string, b: string): boolean {
  const fold = (tag: string) => tag.normalize("NFKC").toLowerCase().toUpperCase();
  return fold(a) === fold(b);
}

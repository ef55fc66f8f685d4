// Finds the links, mentions and hashtags in a text.
import { MENTION } from "@vivim/client/internal/posts/mentions.ts";
import { findLinks, type WebLink } from "./links.ts";
import { neutralizeBidi } from "./plain.ts";

/** A run of a text. */
export type Segment =
  | { kind: "text"; text: string }
  | ({ kind: "link" } & WebLink)
  | { kind: "mention"; did: string }
  | { kind: "hashtag"; text: string };

/**
 * Captures a hashtag. It needs a letter, so "#1" is none, and may hold the joiners of Persian and Indic words.
 * Only Latin letters and digits rule one out by preceding it, as in "C#", since other scripts may use no spaces.
 */
const HASHTAG =
  /(?<![\p{Script=Latin}\d_&/#])([#＃](?=[\p{N}_]*\p{L})(?:[\p{L}\p{M}\p{N}_]|[\u200c\u200d](?=[\p{L}\p{M}]))+)/u;

/** Splits a text into plain runs, web links, mentions and hashtags. */
export function splitText(source: string): Segment[] {
  const text = neutralizeBidi(source);
  const segments: Segment[] = [];
  let position = 0;
  for (const { start, end, ...link } of findLinks(text)) {
    segments.push(...splitMentions(text.slice(position, start)), { kind: "link", ...link });
    position = end;
  }
  return [...segments, ...splitMentions(text.slice(position))];
}

function splitMentions(text: string): Segment[] {
  // The captured DIDs land at the odd indexes.
  return text.split(MENTION).flatMap((part, index): Segment[] => {
    if (index % 2 === 1) return [{ kind: "mention", did: part }];
    return splitHashtags(part);
  });
}

function splitHashtags(text: string): Segment[] {
  return text.split(HASHTAG).flatMap((part, index): Segment[] => {
    if (index % 2 === 1) return [{ kind: "hashtag", text: part }];
    return part ? [{ kind: "text", text: part }] : [];
  });
}

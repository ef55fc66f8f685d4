// Finds the links, mentions and hashtags in a text.
import { MENTION } from "@vivim/client/internal/posts/mentions.ts";
import { findHashtags } from "@vivim/client/internal/protocol/hashtags.ts";
import { findLinks, type WebLink } from "./links.ts";
import { neutralizeBidi } from "./plain.ts";

/** A run of a text. */
export type Segment =
  | { kind: "text"; text: string }
  | ({ kind: "link" } & WebLink)
  | { kind: "mention"; did: string }
  | { kind: "hashtag"; text: string };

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
  const segments: Segment[] = [];
  let position = 0;
  for (const { start, end } of findHashtags(text)) {
    if (start > position) segments.push({ kind: "text", text: text.slice(position, start) });
    segments.push({ kind: "hashtag", text: text.slice(start, end) });
    position = end;
  }
  return position < text.length ? [...segments, { kind: "text", text: text.slice(position) }] : segments;
}

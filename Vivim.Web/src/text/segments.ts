// Finds the links, mentions and hashtags in a text.
import { MENTION } from "./mentions.ts";
import { neutralizeBidi } from "./plain.ts";

/** A run of a text. */
export type Segment =
  | { kind: "text"; text: string }
  | { kind: "link"; text: string; href: string }
  | { kind: "mention"; did: string }
  | { kind: "hashtag"; text: string };

const MAX_PATH_LENGTH = 24;

/** An address ends at a space, a quotation mark, an unpaired bracket or full-width punctuation. */
const ADDRESS = /(?<![\w@.])(?:https?:\/\/|www\.)(?:[^\s<>"“”«»()[\]、。，！？（）「」]|\([^\s()]*\)|\[[^\s[\]]*\])+/gi;

/** Matches an address without the punctuation of the sentence around it. */
const WITHOUT_PUNCTUATION = /^.*[^.,;:!?'’…*]/;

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
  for (const match of text.matchAll(ADDRESS)) {
    const address = WITHOUT_PUNCTUATION.exec(match[0])?.[0] ?? "";
    const link = parseLink(address);
    if (!link) continue;
    segments.push(...splitMentions(text.slice(position, match.index)), link);
    position = match.index + address.length;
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

/** Shows the host as the browser will use it: a look-alike in Punycode, and no user name that poses as a host. */
function parseLink(written: string): Segment | undefined {
  const url = URL.parse(written.replace(/^www\./i, "https://www."));
  if (!url || url.username || url.password) return undefined;
  const path = url.href.slice(url.origin.length).replace(/^\/$/, "");
  const shortPath = path.length > MAX_PATH_LENGTH ? `${path.slice(0, MAX_PATH_LENGTH)}…` : path;
  return { kind: "link", text: url.host + shortPath, href: url.href };
}

// Where the web addresses in a text begin and end, and how they are shown.
import { LinkifyIt, type Match, REBuilder } from "linkify-it";
import { formatHost } from "./hosts.ts";
import { excerpt } from "./plain.ts";

/** `host` and `path` are for the reader, and `href` is for the browser. */
export type WebLink = { href: string; host: string; path: string };

/** A link, and its place in the text. */
export type FoundLink = WebLink & { start: number; end: number };

const MAX_PATH_LENGTH = 24;

/** linkify-it knows the countries and the oldest domains. Any other needs "www." or a scheme. */
const NEWER_DOMAINS = "app art blog cloud club dev eco int live news online page site social store tech wiki xyz";

/** Countries whose code more often ends the name of a file. */
const FILE_NAME = /\.(?:cc|md|mk|ml|mm|pm|ps|py|rs|sh|so|tf)$/i;

/** As in "Thanks.It works", where a space is missing. */
const NEXT_SENTENCE = /\.[A-Z][a-z]+$/;

const UNSPACED = String.raw`[\p{sc=Hani}\p{sc=Hira}\p{sc=Kana}\p{sc=Hang}\p{sc=Thai}ー]`;

/** What parts a link from its sentence in a reader's eyes, though linkify-it takes it for a letter. */
const BOUNDARY = new RegExp(
  [
    String.raw`[\p{Extended_Pictographic}\p{Regional_Indicator}\x60|\u061c\u200b\u200e\u200f\ufffd]`,
    // A script without spaces, before an address and after its host.
    String.raw`(?![a-z])[\p{L}\p{M}](?=https?://)`,
    String.raw`${UNSPACED}(?=[a-z\d-]+\.[a-z])(?<!/[!-~]*${UNSPACED}+)`,
    String.raw`(?<=\.[a-z]{2,24})${UNSPACED}(?!${UNSPACED}{0,62}\.[a-z])`,
    // A Japanese or Korean particle after a path.
    String.raw`(?<=[a-z\d])[\p{sc=Hira}\p{sc=Hang}](?!${UNSPACED}{0,62}\.[a-z])`,
  ].join("|"),
  "giu",
);

/** Spaces, controls and the like stay encoded in a path. Persian words need their non-joiner. */
const INVISIBLE = /(?!(?<=\p{sc=Arab})\u200c)[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}\u2800]/gu;

class Patterns extends REBuilder {
  /** Titles of articles have these within a word, as in "Bose–Einstein". */
  override get_path_extra(): RegExp {
    return new RegExp(`[–·・](?=${this.get_pseudo_letter().source})|`);
  }
}

const linkify = new LinkifyIt({ fuzzyLink: true, fuzzyEmail: false, rebuilder: new Patterns() })
  .tlds(NEWER_DOMAINS.split(" "), true)
  .add("ftp:", null)
  .add("mailto:", null)
  .add("//", null)
  .add("www.", {
    validate(text, position, { re }) {
      const rest = re.get_relative_proto_validator();
      rest.lastIndex = position;
      return rest.exec(text)?.[0].length ?? 0;
    },
  });

/** Finds the links of a text, with or without "https://". */
export function findLinks(text: string): FoundLink[] {
  // The copy has the same length, so the positions hold for the text.
  const spaced = text.replace(BOUNDARY, (boundary) => " ".repeat(boundary.length));
  return (linkify.match(spaced) ?? []).flatMap((match) => {
    const written = match.raw.replace(/[.,:;!?*]+$/, "");
    const url = URL.parse(match.schema.startsWith("http") ? written : `https://${written}`);
    if (!url || !isMeantAsLink(match, text)) return [];
    return { ...describeUrl(url), start: match.index, end: match.index + written.length };
  });
}

function isMeantAsLink({ schema, raw, index, lastIndex }: Match, text: string): boolean {
  // It is a part of an email address, or a user name that poses as a host.
  if (text[index - 1] === "@" || text[lastIndex] === "@") return false;
  return schema !== "" || raw.includes("/") || !(FILE_NAME.test(raw) || NEXT_SENTENCE.test(raw));
}

function describeUrl(url: URL): WebLink {
  const { href, origin } = url;
  const path = decodePath(href.slice(origin.length).replace(/^\/$/, ""));
  return { href, host: formatHost(url), path: excerpt(path, MAX_PATH_LENGTH) };
}

function decodePath(path: string): string {
  try {
    return decodeURI(path).replace(INVISIBLE, encodeURIComponent);
  } catch {
    // It is no UTF-8.
    return path;
  }
}

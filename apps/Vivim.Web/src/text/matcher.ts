// Searching in this browser's own texts, whatever their case and their accents.

const fold = (text: string) =>
  text
    .normalize("NFKD")
    .replace(/[\u0300-\u036f\ufe0f]/g, "")
    .toLowerCase()
    .replaceAll("ß", "ss")
    .replaceAll("ς", "σ")
    .replaceAll("’", "'");

const splitWords = (query: string) => fold(query).split(/\s+/).filter(Boolean);

const LETTER = String.raw`[\p{L}\p{Nd}\p{Mn}\p{Mc}]`;

/** Thai, Lao, Tibetan, Myanmar, Khmer, kana, Han and Hangul, as in Vivim.Social/Projections/SearchWords.cs. */
const UNSPACED = String.raw`[\u0e00-\u109f\u1780-\u17ff\u3005-\u9fff\uac00-\ud7af\uf900-\ufaff\u{20000}-\u{323af}]`;

const TOKEN = new RegExp(
  String.raw`\p{RI}{2}|\p{Extended_Pictographic}|(?=${UNSPACED})${LETTER}|(?:(?!${UNSPACED})${LETTER})+`,
  "gu",
);

/** People write the same link with and without these parts. */
const LINK_START = /\b(?:https?:\/\/(?:www\.)?|www\.)(?=\w)/g;

/** Splits a text into its words and emoji. In a script without spaces, each character counts as a word. */
export function listTokens(text: string): string[] {
  return fold(text).normalize("NFC").replace(LINK_START, " ").match(TOKEN) ?? [];
}

/** Returns a test of whether a text has one of some phrases: all its words, whole and in a row. */
export function createPhraseMatcher(phrases: string[]): (text: string) => boolean {
  const spell = (tokens: string[]) => ` ${tokens.join(" ")} `;
  const wanted = phrases
    .map(listTokens)
    .filter((tokens) => tokens.length > 0)
    .map(spell);
  return (text) => {
    const spelled = spell(listTokens(text));
    return wanted.some((phrase) => spelled.includes(phrase));
  };
}

/** Returns a test of whether a text has all words of a query, also within longer words. A blank query matches nothing. */
export function createMatcher(query: string): (text: string) => boolean {
  const words = splitWords(query);
  return (text) => {
    const folded = fold(text);
    return words.length > 0 && words.every((word) => folded.includes(word));
  };
}

/** Whether a text goes on with `words` from the start of one of its own words. */
export function hasPhrase(text: string, words: string): boolean {
  return ` ${fold(text)}`.includes(` ${fold(words)}`);
}

/** Drops the start of a text, so that the first match shows within a short line. */
export function skipToMatch(text: string, query: string): string {
  const wanted = splitWords(query);
  const words = text.split(/\s+/);
  const start = words.findIndex((word) => wanted.some((one) => fold(word).includes(one))) - 2;
  return start > 0 ? `…${words.slice(start).join(" ")}` : text;
}

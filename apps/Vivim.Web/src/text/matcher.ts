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

// Finds muted words in a text, as a node does in public posts: docs/spec/social.md#muted-words.
// It mirrors Vivim.Protocol/Feeds/MutedWords.cs, so change both.
import { findHashtags, isSameTag, isTag } from "@vivim/client/internal/protocol/hashtags.ts";

/** A word, an emoji, or one character of a script without spaces. */
type Token = {
  text: string;
  /** A leading `#`, `@`, `$` or `.`, or empty. */
  sign: string;
  /** What ties it to the token before: an apostrophe, or a run of a script without spaces. */
  tie: "apostrophe" | "run" | "none";
  isCapitals: boolean;
};

const PICTOGRAPH = String.raw`[\p{Extended_Pictographic}\p{Emoji_Modifier}][\ufe0e\ufe0f\p{Emoji_Modifier}\u{e0020}-\u{e007f}]*`;
/** A currency's symbol counts as one too, unless it is the sign of a word. */
const EMOJI = new RegExp(
  String.raw`(\p{RI}{2}|[\d#*]\ufe0f?\u20e3|(?!\$\p{L})\p{Sc}|${PICTOGRAPH}(?:\u200d${PICTOGRAPH})*)`,
  "u",
);
const EMOJI_VARIANTS = /[\ufe0e\ufe0f]|(?<=.)\p{Emoji_Modifier}/gu;

/** What is invisible, the Arabic tatweel, and the vowel points of Hebrew and Arabic. */
const OPTIONAL =
  /\p{Default_Ignorable_Code_Point}|\u0640|(?=\p{Mn})[\u0591-\u05c7\u064b-\u065f\u0670\u06d6-\u06ed\u0730-\u074a]/gu;

/** Thai, Lao, Tibetan, Myanmar, Khmer, kana, Han and Hangul, as in Vivim.Protocol/Feeds/Scripts.cs. */
const UNSPACED = String.raw`[[\u0e00-\u109f\u1100-\u11ff\u1780-\u17ff\u3005-\u9fff\uac00-\ud7af\uf900-\ufaff\u{20000}-\u{323af}]&&[\p{L}\p{Nd}]]`;
const LETTER = String.raw`[\p{L}--${UNSPACED}]`;
const SPACED = String.raw`[[\p{L}\p{Nd}]--${UNSPACED}]`;

/** It captures the sign, and then a character or a word. Signs between two words only separate them. */
const WORD = new RegExp(
  String.raw`((?<![${SPACED}\p{M}.])[#@$.])?(?:(${UNSPACED}\p{M}*)|((?:${SPACED}\p{M}*)+(?:[+#]+(?![+#]|${LETTER}))?))`,
  "gv",
);

/** The Arabic and the Hebrew article, with the particles that join it, before a word of three letters or more. */
const ARTICLE = /^(?:(?:وب|[وبكف])?ال|و?لل|[ושמ]?ה)(?=\p{L}{3})/u;

/** People write the same link with and without these parts. */
const LINK_START = /\b(?:https?:\/\/(?:www\.)?|www\.)(?=\w)/gi;

/** Whether a phrase has anything to find: a letter, a digit or an emoji. */
export function canMute(phrase: string): boolean {
  return listTokens(phrase).length > 0;
}

/** Returns a test of whether a text has one of some muted words, phrases or hashtags. */
export function createMuteMatcher(muted: string[]): (text: string) => boolean {
  const { tags = [], phrases = [] } = Object.groupBy(muted, (one) =>
    /^[#＃]/.test(one) && isTag(one.slice(1)) ? "tags" : "phrases",
  );
  const wanted = phrases.map((phrase) => listTokens(phrase.replace(LINK_START, ""))).filter(({ length }) => length > 0);
  return (text) => {
    if (findHashtags(text).some(({ tag }) => tags.some((one) => isSameTag(one.slice(1), tag)))) return true;
    const tokens = listTokens(text);
    return wanted.some((phrase) => tokens.some((_, start) => standsAt(phrase, tokens, start)));
  };
}

function standsAt(phrase: Token[], tokens: Token[], start: number): boolean {
  const isSpelled = phrase.every(({ text, sign, tie }, index) => {
    const token = tokens[start + index];
    if (!token || (sign && sign !== token.sign)) return false;
    if (token.text !== text && token.text.replace(ARTICLE, "") !== text) return false;
    // A phrase with a space also matches where the text has none.
    return index === 0 || token.tie === tie || (tie === "none" && token.tie === "run");
  });
  if (!isSpelled) return false;
  const [first, last, next] = [tokens[start]!, tokens[start + phrase.length - 1]!, tokens[start + phrase.length]];
  if (first.tie === "apostrophe" && !isLong(first) && !first.isCapitals) return false;
  return next?.tie !== "apostrophe" || next.text === "s" || (next.text !== "t" && isLong(last));
}

const isLong = ({ text }: Token) => [...text].length >= 3;

/** Emoji come apart first, since NFKC would spell some of them in letters. */
function listTokens(text: string): Token[] {
  return text
    .split(EMOJI)
    .flatMap((part, index): Token[] =>
      index % 2 === 0
        ? listWords(part)
        : [{ text: part.replace(EMOJI_VARIANTS, ""), sign: "", tie: "none", isCapitals: false }],
    );
}

function listWords(part: string): Token[] {
  const text = part.normalize("NFKC").replace(OPTIONAL, "").replaceAll("\u02bc", "'");
  return [...text.matchAll(WORD)].map((match, index, all) => {
    const [, sign = "", character, word = ""] = match;
    const before = all[index - 1];
    const gap = before && text.slice(before.index + before[0].length, match.index) + sign;
    const isRun = gap === "" && character && before?.[2];
    const isJoined = (gap === "'" || gap === "’") && word && before?.[3];
    return {
      text: character ?? foldCase(word),
      sign,
      tie: isRun ? "run" : isJoined ? "apostrophe" : "none",
      isCapitals: /^\p{Lu}+$/u.test(word),
    };
  });
}

/** The way through capitals joins ß with ss, and ς with σ. The dotless ı must not take it, or it would become an i. */
function foldCase(word: string): string {
  return word.replace(/[^ı]+/g, (run) => run.toLowerCase().toUpperCase().toLowerCase().replaceAll("ς", "σ"));
}

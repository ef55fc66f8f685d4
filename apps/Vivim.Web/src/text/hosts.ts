// Which hosts can be shown in their own script. The rules follow the "highly restrictive" level of UTS #39.
import punycode from "punycode.js";
import { toLatinLook } from "./confusables.ts";

const ASCII = /^[\w.-]*$/;

/** The letters of Europe's languages, without those that read as a plain one: ı, ĸ. */
const LATIN = /^[a-z\dß-öø-įĵ-ķĺ-ľł-ňŋ-žșț-]+$/;

/** Letters that only one country's hosts need. Elsewhere a dot below would hide in the link's underline. */
const NATIONAL_LETTERS = new Map([
  ["az", /[ıə]/g],
  ["tr", /ı/g],
  ["vn", /[ơưạ-ỹ]/g],
]);

/** A label may use one of these sets. Only East Asian scripts mix with Latin, since none of their letters resembles it. */
const SCRIPTS = [
  ..."Arab Armn Beng Cyrl Deva Ethi Geor Grek Gujr Guru Hebr Khmr Knda Laoo Mlym Mymr Orya Sinh Taml Telu Thaa Thai Tibt"
    .split(" ")
    .map((script) => String.raw`\p{sc=${script}}`),
  String.raw`a-z\p{sc=Hani}\p{sc=Hira}\p{sc=Kana}ー`,
  String.raw`a-z\p{sc=Hani}가-힣`,
].map((letters) => new RegExp(String.raw`^(?:(?=[\p{L}\p{M}\d-])[${letters}\d-])+$`, "u"));

/** Beside a Latin letter, these read as a slash, a dot, a dash or a letter. */
const FALSE_SIGN = /[a-z\d][ノソンゝヽ丿乀乁丶一ー丨]|[ノソンゝヽ丿乀乁丶一ー丨][a-z\d]/;

/** Plain strokes and rings of other scripts, which read as l and o. */
const STROKES = /[וןסاه०০૦୦௦౦೦ഠ๐໐ဝ၀]/g;

/** A URL's host in its own script. If any label could pass for another, all of it stays in Punycode. */
export function formatHost({ hostname, port }: URL): string {
  const host = decode(hostname);
  const labels = host.split(".");
  const topLevel = labels.at(-1) ?? "";
  // Under a domain such as .рф, nobody expects Latin.
  const expectsLatin = ASCII.test(topLevel) || passesForLatin(host);
  const isSafe = (label: string) =>
    ASCII.test(label) ||
    isPlainLatin(label, topLevel) ||
    (isOfOneScript(label) && !(expectsLatin && passesForLatin(label)));
  return (labels.every(isSafe) ? host : hostname) + (port && `:${port}`);
}

function decode(hostname: string): string {
  try {
    const host = punycode.toUnicode(hostname);
    // Punycode can also spell what no browser would encode, such as plain "apple".
    return URL.parse(`http://${host}`)?.hostname === hostname ? host : hostname;
  } catch {
    return hostname;
  }
}

function isPlainLatin(label: string, topLevel: string): boolean {
  const national = NATIONAL_LETTERS.get(topLevel);
  return LATIN.test(national ? label.replace(national, "a") : label);
}

function isOfOneScript(label: string): boolean {
  return SCRIPTS.some((script) => script.test(label)) && !FALSE_SIGN.test(label);
}

function passesForLatin(text: string): boolean {
  return ASCII.test(toLatinLook(text).replace(STROKES, "o"));
}

// Letters that pass for Latin ones. This is the idea of UTS #39's skeleton, with a table small enough for the first feed.

/** For each Latin letter, what resembles it in Cyrillic, Greek, Armenian, small capitals and phonetic signs. */
const LOOK_ALIKES = {
  a: "аαɑᴀ",
  b: "вьъβʙƅ",
  c: "сϲςᴄ",
  d: "ԁđðᴅ",
  e: "еєҽεᴇ",
  f: "ꜰƒ",
  g: "ԍցɡɢ",
  h: "нһհΗħʜ",
  i: "іιıɩɪ",
  j: "јϳյȷᴊ",
  k: "кκĸᴋ",
  l: "ӏłǀʟ",
  m: "мΜᴍ",
  n: "пηոΝɴ",
  o: "оοσօøᴏ",
  p: "рρᴘ",
  q: "ԛզգ",
  r: "гʀ",
  s: "ѕꜱ",
  t: "тτᴛ",
  u: "υμսᴜ",
  v: "ѵνᴠ",
  w: "ԝѡωաᴡ",
  x: "хχ",
  y: "уүγΥʏ",
  z: "ζᴢ",
};

const LATIN = new Map(
  Object.entries(LOOK_ALIKES).flatMap(([latin, others]) => [...others].map((other) => [other, latin] as const)),
);

/** Spells a text in lower case, without accents and invisible characters, and with each look-alike in Latin. */
export function toLatinLook(text: string): string {
  const letters = text.normalize("NFKD").replace(/[\p{Mn}\p{Me}\p{Default_Ignorable_Code_Point}]/gu, "");
  // A Greek capital may resemble another letter than its lower case does.
  return [...letters].map((one) => LATIN.get(one) ?? LATIN.get(one.toLowerCase()) ?? one.toLowerCase()).join("");
}

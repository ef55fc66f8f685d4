// A tool's arguments as a person reads them before an approval. A model wrote them, so nothing in them may hide.

/** A piece of text. An invisible one holds the names of its code points, such as "U+202E". */
export type Run = { text: string; isInvisible: boolean };

/** Controls, format characters, whatever has no glyph, and all blanks but the space and the line feed. */
const INVISIBLE = /((?:(?![ \n])[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}\u2800])+)/u;

/** Lists a JSON object's members. A string loses its quotes and escapes. Anything but an object stays as it is. */
export function listArguments(json: string): [name: string, value: string][] {
  const parsed = parseJson(json);
  if (typeof parsed !== "object" || parsed === null || Array.isArray(parsed)) return [["arguments", json]];
  return Object.entries(parsed).map(([name, value]) => [
    name,
    typeof value === "string" ? value : JSON.stringify(value, null, 2),
  ]);
}

/** Splits a text into what shows and what would not. */
export function revealInvisible(text: string): Run[] {
  // Splitting by a capturing group puts its matches at the odd places.
  return text
    .split(INVISIBLE)
    .map((part, index) =>
      index % 2 === 0
        ? { text: part, isInvisible: false }
        : { text: Array.from(part, nameCodePoint).join(" "), isInvisible: true },
    )
    .filter((run) => run.text !== "");
}

function nameCodePoint(character: string): string {
  return `U+${character.codePointAt(0)?.toString(16).toUpperCase().padStart(4, "0")}`;
}

function parseJson(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch {
    return undefined;
  }
}

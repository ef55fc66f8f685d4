// What a first line stands for where there is no field: in a message, and in a document of format 1.

/** Begins a line that is a content warning. */
export const WARNING_PREFIX = "CW: ";

/** In code points. */
export const MAX_NAME_LENGTH = 64;

const AGENT_SUFFIX = " [AI]";

/** `warning` is empty if the text has none, and then `body` is the whole text. */
export type WarnedText = { warning: string; body: string };

/** Separates a text's warning from its body. */
export function splitWarning(text: string): WarnedText {
  const [line = ""] = text.split("\n", 1);
  const warning = line.startsWith(WARNING_PREFIX) ? trim(line.slice(WARNING_PREFIX.length)) : "";
  return { warning, body: warning ? text.slice(line.length).replace(/^\n+/, "") : text };
}

/** Separates a profile's name from what it says about its person. */
export function splitName(text: string): { name: string; isAgent: boolean; about: string } {
  const [line = ""] = text.split("\n", 1);
  const cut = [...trim(line)].slice(0, MAX_NAME_LENGTH).join("");
  const isAgent = cut.endsWith(AGENT_SUFFIX);
  return { name: isAgent ? cut.slice(0, -AGENT_SUFFIX.length) : cut, isAgent, about: text.slice(line.length + 1) };
}

/** `String.trim` would also remove U+FEFF, which a node keeps. */
function trim(line: string): string {
  return /\P{White_Space}(?:.*\P{White_Space})?/su.exec(line)?.[0] ?? "";
}

// A content warning is the first line of a text, since a document has no field for it. It mirrors
// Vivim.Protocol/Content/ContentWarning.cs, so change both.
import { cleanName, isBlank } from "../text/plain.ts";

const PREFIX = "CW: ";

/** The composer's limit, in code points. A reader takes a warning of any length. */
export const MAX_WARNING_LENGTH = 200;

/** `warning` is empty if the text has none, and then `body` is the whole text. */
export type WarnedText = { warning: string; body: string };

/** Separates a text's warning from its body. */
export function splitWarning(text: string): WarnedText {
  const [line = ""] = text.split("\n", 1);
  const warning = line.startsWith(PREFIX) ? line.slice(PREFIX.length).trim() : "";
  return { warning, body: warning ? text.slice(line.length).replace(/^\n+/, "") : text };
}

/** Puts a warning of one line before a body. */
export function joinWarning({ warning, body }: WarnedText): string {
  if (isBlank(warning)) return body;
  return body ? `${PREFIX}${warning}\n\n${body}` : PREFIX + warning;
}

/** The warning with which a reply to a text begins. */
export function inheritWarning(parent: string): string {
  return [...splitWarning(parent).warning].slice(0, MAX_WARNING_LENGTH).join("");
}

/** Says why a typed warning cannot be published, if it is too long. */
export function validateWarning(warning: string): string | undefined {
  const { length } = [...cleanName(warning)];
  if (length <= MAX_WARNING_LENGTH) return undefined;
  return `A content warning has at most ${MAX_WARNING_LENGTH} characters. This one has ${length}.`;
}

/** The text to publish for a typed warning. Throws if that is too long. */
export function writeWarned({ warning, body }: WarnedText): string {
  const problem = validateWarning(warning);
  if (problem) throw new Error(problem);
  return joinWarning({ warning: cleanName(warning), body });
}

/** What a preview may show of a text: only its warning, if it has one. */
export function concealBody(text: string): string {
  const { warning } = splitWarning(text);
  return warning ? PREFIX + warning : text;
}

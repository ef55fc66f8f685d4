// Content warnings. A public post has a field for one. In a message or a shared draft it is the text's first line.
import { MAX_WARNING_LENGTH } from "@vivim/client/internal/protocol/document.ts";
import { splitWarning, type WarnedText, WARNING_PREFIX } from "@vivim/client/internal/protocol/first-line.ts";
import { cleanName, isBlank } from "../text/plain.ts";

export { splitWarning };

/** Puts a warning of one line before a body. */
export function joinWarning({ warning, body }: WarnedText): string {
  if (isBlank(warning)) return body;
  return body ? `${WARNING_PREFIX}${warning}\n\n${body}` : WARNING_PREFIX + warning;
}

/** The warning with which a reply begins. One that stood in a first line can have any length. */
export function inheritWarning(parent: string): string {
  return [...parent].slice(0, MAX_WARNING_LENGTH).join("");
}

/** Says why a typed warning cannot be published, if it is too long. */
export function validateWarning(warning: string): string | undefined {
  const { length } = [...cleanName(warning)];
  if (length <= MAX_WARNING_LENGTH) return undefined;
  return `A content warning has at most ${MAX_WARNING_LENGTH} characters. This one has ${length}.`;
}

/** A message's text for a typed warning. Throws if that is too long. */
export function writeWarned({ warning, body }: WarnedText): string {
  const problem = validateWarning(warning);
  if (problem) throw new Error(problem);
  return joinWarning({ warning: cleanName(warning), body });
}

/** What a preview may show of a public post: only its warning, if it has one. */
export function concealPost(text: string, warning: string): string {
  return warning ? WARNING_PREFIX + warning : text;
}

/** As `concealPost`, for a message. */
export function concealBody(text: string): string {
  return concealPost(text, splitWarning(text).warning);
}

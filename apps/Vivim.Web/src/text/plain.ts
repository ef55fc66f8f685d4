// Text from strangers. React renders it as text, so it cannot run. What remains is to keep it from deceiving.
import { withoutControls } from "@vivim/client/internal/protocol/document.ts";

const DID_PREFIX = "did:vivim:";

/** The base's letter and 80 bits, as in the CLI. An impostor could afford to match a much shorter prefix. */
const SHORT_DID_LENGTH = 17;

const graphemes = new Intl.Segmenter();

/** Makes the characters visible that override or nest the direction of a text (UAX #9). No script needs them. */
export function neutralizeBidi(text: string): string {
  return text.replace(/[\u202a-\u202e\u2066-\u2069]/g, "\ufffd");
}

/** Whether a text shows nothing. U+2800 is the empty Braille cell, and U+FFFC remains of a copied picture. */
export function isBlank(text: string): boolean {
  return !/[^\s\p{Cc}\p{Default_Ignorable_Code_Point}\u2800\ufffc]/u.test(text);
}

/** A typed text as it is published: each kind of line break is a line feed, and a blank text is empty. */
export function cleanText(typed: string): string {
  return isBlank(typed) ? "" : withoutControls(typed.replace(/\r\n|[\r\v\f\x85\u2028\u2029]/g, "\n")).trim();
}

/** A typed name as it is published, on one line. */
export function cleanName(typed: string): string {
  return cleanText(typed).replace(/\s+/g, " ");
}

/** The start of a DID's identifier, which tells apart people of the same name. */
export function shortDid(did: string): string {
  return did.slice(DID_PREFIX.length, DID_PREFIX.length + SHORT_DID_LENGTH);
}

/** The start of a text on one line, cut between whole characters. */
export function excerpt(text: string, length = 60): string {
  const line = neutralizeBidi(text).replace(/\s+/g, " ").trim();
  const cut = [...graphemes.segment(line)][length];
  return cut ? `${line.slice(0, cut.index)}…` : line;
}

/** A profile's name as it is shown. A name without a visible character counts as none. */
export function formatName(name: string): string {
  return isBlank(name) ? "Unnamed" : excerpt(name, 64);
}

/** Keeps a stranger's words from reordering the sentence around them, where no <bdi> can be used. */
export function isolate(text: string): string {
  return `\u2068${neutralizeBidi(text)}\u2069`;
}

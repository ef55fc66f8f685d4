// Codes and ids that have passed through an editor, a mail program or a phone's keyboard.

const MAIL_QUOTE = /^[>\s]+/gm;
const INVISIBLE = /[\s\p{Cc}\p{Default_Ignorable_Code_Point}]/gu;

/** A Japanese keyboard types the hyphen as a long vowel mark. */
const DASH = /[\p{Dash}\u30fc]/gu;

/** The quotes and brackets around a code, and the end of its sentence. No code holds any of these. */
const SURROUNDING = /^[\p{Quotation_Mark}`<([]+|[\p{Quotation_Mark}`>)\].,;!?。]+$/gu;

/** Restores a pasted code or id, which is one word of ASCII. It keeps the case. */
export function cleanCode(pasted: string): string {
  return pasted
    .normalize("NFKC")
    .replace(MAIL_QUOTE, "")
    .replace(INVISIBLE, "")
    .replace(DASH, "-")
    .replace(SURROUNDING, "");
}

/** Parses a pasted post id. Returns undefined if the text is none. */
export function parsePostId(pasted: string): string | undefined {
  return /^[0-9a-f]{64}$/.exec(cleanCode(pasted).toLowerCase())?.[0];
}

// Lets an SVG picture pass only if it is a bare drawing. Cleaning one would take an XML editor.
import { type FileEdits, MAX_READ_BYTES, Uncleanable } from "./edits.ts";

/** Comments, descriptions, editors' own namespaces and attributes, and embedded or linked files. */
const METADATA =
  /<!(?!DOCTYPE)|<\?(?!xml )|<(?:metadata|title|desc|image|script|foreignObject)|xmlns:(?!xlink=)|data[:-]|file:/;

/** Drops a byte order mark, and the zeros between the ASCII characters of UTF-16. It takes one character for each byte. */
export function toAscii(bytes: string): string {
  if (bytes.startsWith("\xEF\xBB\xBF")) return bytes.slice(3);
  return /^(?:\xFF\xFE|\xFE\xFF)/.test(bytes) ? bytes.slice(2).replaceAll("\0", "") : bytes;
}

/** A web page may hold drawings, and is a document all the same. */
export function isSvg(text: string): boolean {
  const root = /^[\t\n\r ]*</.test(text) ? text.search(/<(?:[a-z]+:)?svg[^a-z]/) : -1;
  return root >= 0 && !/<html/i.test(text.slice(0, root));
}

/** Throws Uncleanable if the picture has anything besides its drawing. */
export function requireBareSvg(file: FileEdits): void {
  if (file.length > MAX_READ_BYTES || METADATA.test(toAscii(file.readText(0, file.length)))) {
    throw new Uncleanable("it is an SVG picture with more than a drawing");
  }
}

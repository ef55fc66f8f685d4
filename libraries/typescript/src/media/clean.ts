// Removes the metadata of pictures, videos and sounds: docs/spec/metadata.md. It keeps only the parts that are known to
// be needed, and decodes nothing.
// Vivim.Protocol/Media gives the same bytes, and Vivim.Tests/fixtures/media/vectors.json holds both to that.
import { FileEdits, toLatin1 } from "./edits.ts";
import { findCleaner, refuseOtherMedia } from "./formats.ts";
import { isSvg, requireBareSvg, toAscii } from "./svg.ts";

export { Uncleanable } from "./edits.ts";

/** What a sender says of a file. It counts only if the bytes are of no known format. */
export type Label = { name?: string; mediaType?: string };

/** The bytes that decide a file's format. An SVG picture may begin with a long comment. */
const HEADER_BYTES = 64 << 10;

/**
 * Returns a picture, video or sound without its metadata, and any other file as it is.
 * Throws Uncleanable if its format has no cleaner, or if it is damaged.
 */
export async function removeMetadata(source: Blob, label: Label = {}): Promise<Blob> {
  const start = new Uint8Array(await source.slice(0, HEADER_BYTES).arrayBuffer());
  const header = toLatin1(start);
  const isBinary = start.some(isControl);
  const cleaner = isBinary ? findCleaner(new FileEdits(start), header) : undefined;
  const clean = cleaner ?? (isSvg(toAscii(header)) ? requireBareSvg : undefined);
  if (!clean) {
    if (isBinary) refuseOtherMedia(header, label.name ?? "", label.mediaType ?? "");
    return source;
  }
  const file = new FileEdits(new Uint8Array(await source.arrayBuffer()));
  clean(file);
  return file.isEmpty ? source : new Blob(file.apply(), { type: source.type });
}

/** A text has only tabs, line ends, form feeds and escapes. */
function isControl(byte: number): boolean {
  return byte < 0x20 && ![0x09, 0x0a, 0x0c, 0x0d, 0x1b].includes(byte);
}

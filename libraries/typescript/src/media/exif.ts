// Reduces Exif data, which is a TIFF structure, to the one tag that a viewer needs.
import { type FileEdits, fromLatin1, toLatin1 } from "./edits.ts";

/** What precedes the TIFF header in JPEG, and in some files of other formats. */
export const EXIF_PREFIX = "Exif\0\0";

const HEADER = "MM\0*\0\0\0\x08";

/** A big-endian header, and a directory without entries. */
export const EMPTY_EXIF = fromLatin1(`${HEADER}\0\0\0\0\0\0`);

/** Cameras put the first directory well within so many bytes. */
const MAX_BYTES_READ = 1 << 20;

const ORIENTATION_TAG = 0x0112;
const ENTRY_SIZE = 12;
const VALUE_AT = 8;

/** Returns Exif data with only the orientation, or undefined if the picture needs no turning. */
export function keepOrientation(file: FileEdits, offset: number, length: number): Uint8Array | undefined {
  const exif = file.read(offset, Math.min(length, MAX_BYTES_READ));
  const hasPrefix = toLatin1(exif.subarray(0, EXIF_PREFIX.length)) === EXIF_PREFIX;
  const turn = findOrientation(exif.subarray(hasPrefix ? EXIF_PREFIX.length : 0));
  if (turn < 2 || turn > 8) return undefined;
  // One entry, of one 16-bit number, and no next directory.
  return Uint8Array.of(...fromLatin1(HEADER), 0, 1, 0x01, 0x12, 0, 3, 0, 0, 0, 1, 0, turn, 0, 0, 0, 0, 0, 0);
}

function findOrientation(tiff: Uint8Array): number {
  if (tiff.length < HEADER.length) return 0;
  const view = new DataView(tiff.buffer, tiff.byteOffset, tiff.length);
  const isLittle = toLatin1(tiff.subarray(0, 2)) === "II";
  const directory = view.getUint32(4, isLittle);
  if (directory > tiff.length - 2) return 0;
  const end = Math.min(tiff.length, directory + 2 + view.getUint16(directory, isLittle) * ENTRY_SIZE);
  for (let at = directory + 2; at + ENTRY_SIZE <= end; at += ENTRY_SIZE) {
    if (view.getUint16(at, isLittle) === ORIENTATION_TAG) return view.getUint16(at + VALUE_AT, isLittle);
  }
  return 0;
}

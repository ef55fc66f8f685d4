// Keeps the segments of a JPEG file that code the picture or decide its colours and orientation: ITU T.81, annex B.
// It also removes what follows the picture: phones append previews and videos there, each with its own position.
import { concat, u16 } from "../protocol/encoding.ts";
import { type FileEdits, fromLatin1, requireIntact } from "./edits.ts";
import { EXIF_PREFIX, keepOrientation } from "./exif.ts";

/** `end` is that of the marker's own segment. The end of the picture is a segment without a body. */
export type Segment = { marker: number; start: number; body: number; end: number };

const MARKER_START = 0xff;
const END_OF_IMAGE = 0xd9;
const START_OF_SCAN = 0xda;
const APP0 = 0xe0;
const APP1 = 0xe1;
const APP2 = 0xe2;
const APP14 = 0xee;

/** A JFIF segment goes on with the width, the height and the pixels of a thumbnail. */
const JFIF_SIZE = 12;

const ADOBE_SIZE = 12;

/** Plans the changes. */
export function cleanJpeg(file: FileEdits): void {
  let hasScan = false;
  let isInScan = false;
  let previousEnd = 2;
  for (const segment of listSegments(file)) {
    const { marker, start, end } = segment;
    // The coded picture is the only thing that belongs between two segments.
    if (!isInScan) file.delete(previousEnd, start);
    // These markers are those of frames, tables and scans.
    if (marker < 0xc0 || marker > 0xdf) file.replace(start, end, reduce(file, segment));
    isInScan = marker === START_OF_SCAN;
    hasScan ||= isInScan;
    previousEnd = end;
  }
  requireIntact(hasScan);
  if (!isInScan) file.delete(previousEnd, file.length);
}

/** Yields the segments up to the end of the picture. */
export function* listSegments(file: FileEdits): Generator<Segment> {
  for (let start = findMarker(file, 2); start >= 0;) {
    const marker = file.readByte(start + 1);
    if (marker === END_OF_IMAGE) return yield { marker, start, body: start + 2, end: start + 2 };
    const body = start + 4;
    const end = start + 2 + file.readNumber(start + 2, 2);
    file.requireWithin(body, end - body);
    yield { marker, start, body, end };
    start = findMarker(file, end);
  }
}

/** Returns the segment that replaces another, or nothing. */
function reduce(file: FileEdits, segment: Segment): Uint8Array {
  const kept = findNeeded(file, segment);
  return kept ? concat(Uint8Array.of(MARKER_START, segment.marker), u16(kept.length + 2), kept) : new Uint8Array();
}

function findNeeded(file: FileEdits, { marker, body, end }: Segment): Uint8Array | undefined {
  const size = end - body;
  const begins = (name: string, minSize = name.length) => size >= minSize && file.readText(body, name.length) === name;
  if (marker === APP0 && begins("JFIF\0", JFIF_SIZE)) return concat(file.read(body, JFIF_SIZE), u16(0));
  if (marker === APP2 && begins("ICC_PROFILE\0")) return file.read(body, size);
  if (marker === APP14 && begins("Adobe", ADOBE_SIZE)) return file.read(body, ADOBE_SIZE);
  const exif = marker === APP1 && begins(EXIF_PREFIX) ? keepOrientation(file, body, size) : undefined;
  return exif && concat(fromLatin1(EXIF_PREFIX), exif);
}

/** Skips coded picture data, fill bytes, and the markers that have no segment. Returns -1 at the end. */
function findMarker(file: FileEdits, from: number): number {
  for (let at = file.find(MARKER_START, from); at >= 0 && at < file.length - 1; at = file.find(MARKER_START, at + 1)) {
    const next = file.readByte(at + 1);
    if (next > 1 && next !== MARKER_START && (next < 0xd0 || next > 0xd8)) return at;
  }
  return -1;
}

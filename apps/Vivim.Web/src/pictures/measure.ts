// Reads a picture's size from its headers. A decoder takes four bytes for each pixel, however small the file is.
import { type Box, listBoxes, select, VERSION_SIZE } from "@vivim/client/internal/media/box.ts";
import { FileEdits, Uncleanable } from "@vivim/client/internal/media/edits.ts";
import { IMAGE, listBlocks } from "@vivim/client/internal/media/gif.ts";
import { listSegments } from "@vivim/client/internal/media/jpeg.ts";
import type { Size } from "./size.ts";

/** 8,192 × 8,192, which takes 268 MB. A phone's photo of 64 megapixels is just below it. */
export const MAX_PIXELS = 2 ** 26;

/** What is wrong with a larger picture. */
export const TOO_MANY_PIXELS = `has more than ${Math.floor(MAX_PIXELS / 1e6)} million pixels`;

/** A picture whose size is `unknown` must not be decoded either, since a browser may know more formats. */
export type Fit = "fits" | "too-large" | "unknown";

/** The markers C0 to CF begin a JPEG frame, except for these. */
const TABLE_MARKERS = [0xc4, 0xc8, 0xcc];

/** Whether a picture may be decoded. The bytes decide its format, as they do for the browser. */
export async function checkPixels(picture: Blob): Promise<Fit> {
  const file = new FileEdits(new Uint8Array(await picture.arrayBuffer()));
  let fit: Fit = "unknown";
  try {
    for (const { width, height } of listSizes(file)) {
      if (width * height > MAX_PIXELS) return "too-large";
      fit = "fits";
    }
  } catch (error) {
    // A browser shows the start of a damaged picture, and stops at the damage too.
    if (!(error instanceof Uncleanable)) throw error;
  }
  return fit;
}

/** Yields each size for which a decoder may reserve memory. */
function* listSizes(file: FileEdits): Generator<Size> {
  const start = file.readText(0, 16);
  if (start.startsWith("\xFF\xD8\xFF")) yield* listJpegSizes(file);
  else if (start.startsWith("GIF8")) yield* listGifSizes(file);
  else if (/^\x89PNG.{8}IHDR/s.test(start)) yield { width: file.readNumber(16, 4), height: file.readNumber(20, 4) };
  else if (/^RIFF....WEBPVP8/s.test(start)) yield readWebPSize(file, start.slice(12));
  else if (start.startsWith("BM")) yield readBitmapSize(file);
  else if (start.startsWith("ftyp", 4)) yield* listIsoSizes(listBoxes(file));
}

function* listJpegSizes(file: FileEdits): Generator<Size> {
  for (const { marker, body } of listSegments(file)) {
    if (marker >> 4 !== 0xc || TABLE_MARKERS.includes(marker)) continue;
    // Decoders take only the first frame.
    return yield { width: file.readNumber(body + 3, 2), height: file.readNumber(body + 1, 2) };
  }
}

/** A browser enlarges the screen for a frame that exceeds it. */
function* listGifSizes(file: FileEdits): Generator<Size> {
  const read = (at: number) => file.readLittleEndian(at, 2);
  for (const { kind, start } of listBlocks(file)) {
    if (kind !== IMAGE) continue;
    const width = Math.max(read(6), read(start + 1) + read(start + 5));
    yield { width, height: Math.max(read(8), read(start + 3) + read(start + 7)) };
  }
}

/** RFC 9649. No frame may exceed the canvas of an extended file. */
function readWebPSize(file: FileEdits, chunk: string): Size {
  if (chunk === "VP8X") return { width: file.readLittleEndian(24, 3) + 1, height: file.readLittleEndian(27, 3) + 1 };
  const bits = file.readLittleEndian(chunk === "VP8L" ? 21 : 26);
  return chunk === "VP8L"
    ? { width: (bits & 0x3fff) + 1, height: ((bits >> 14) & 0x3fff) + 1 }
    : { width: bits & 0x3fff, height: (bits >> 16) & 0x3fff };
}

/** The oldest header has sides of 16 bits. In later ones, a negative height gives the order of the rows. */
function readBitmapSize(file: FileEdits): Size {
  const bytes = file.readLittleEndian(14) === 12 ? 2 : 4;
  return { width: file.readLittleEndian(18, bytes), height: Math.abs(file.readLittleEndian(18 + bytes, bytes) | 0) };
}

/** HEIC and AVIF state the size of each picture as a property, and that of an animation in its track. */
function* listIsoSizes(boxes: Box[]): Generator<Size> {
  const lists = select(boxes, "meta").map((meta) => meta.get("iprp", VERSION_SIZE).get("ipco"));
  const properties = lists.flatMap((list) => select(list.listChildren(), "ispe"));
  const tracks = select(boxes, "moov").flatMap((movie) => select(movie.listChildren(), "trak"));
  const headers = tracks.map((track) => track.get("tkhd"));
  // All are read before the first counts, so that damage in one cannot hide another.
  yield* [
    ...properties.map((box) => ({ width: box.readNumber(4, 4), height: box.readNumber(8, 4) })),
    ...headers.map((box) => {
      const at = box.version === 0 ? 76 : 88;
      return { width: box.readNumber(at, 2), height: box.readNumber(at + 4, 2) };
    }),
  ];
}

// Erases the metadata of an MP4 or MOV file: docs/spec/social.md#metadata. No byte moves, since samples are found by
// their offsets. It mirrors Vivim.Protocol/Media/IsoMetadata.cs, so change both.
import { ensure, utf8 } from "@vivim/client/internal/protocol/encoding.ts";
import { type Box, listBoxes, MAX_HEADER_BYTES, MIN_HEADER_BYTES, parseHeader } from "./boxes.ts";
import { toLatin1 } from "./type.ts";

/** `mayHaveMetadata` says that a track can hold some in its samples, which stay. */
export type CleanedMovie = { file: Blob; mayHaveMetadata: boolean };

/** Vendors put XMP, trailers and whole videos into other boxes at the top level. */
const NEEDED = ["ftyp", "mdat", "moof", "mfra", "sidx", "ssix", "styp", "pdin", "wide"];

const METADATA = ["udta", "meta", "uuid", "free", "skip"];
const DATED = ["mvhd", "tkhd", "mdhd"];
const HARMLESS_HANDLERS = ["soun", "pict", "auxv", "tmcd"];

const TYPE_AT = 4;
const VERSION_SIZE = 4;
const HANDLER_AT = 8;
const MAX_DESCRIPTION_BYTES = 64 * 1024;

/** Each box at the top level costs a read of the file. */
const MAX_BOXES = 20_000;

/** Reads only the boxes that it changes, and no samples. Throws Invalid if the file is damaged. */
export async function cleanMovie(source: Blob): Promise<CleanedMovie> {
  const read = async (start: number, length: number) =>
    new Uint8Array(await source.slice(start, start + length).arrayBuffer());
  const parts: BlobPart[] = [];
  let mayHaveMetadata = false;
  let at = 0;
  while (source.size - at >= MIN_HEADER_BYTES) {
    ensure(parts.length < MAX_BOXES, "the file has too many parts");
    const { type, size, headerSize } = parseHeader(await read(at, MAX_HEADER_BYTES), source.size - at);
    if (NEEDED.includes(type)) {
      parts.push(source.slice(at, at + size));
    } else {
      const bytes = await read(at, size);
      const box = { type, bytes, body: bytes.subarray(headerSize) };
      if (type !== "moov") erase(box);
      else if (!cleanTracks(box)) mayHaveMetadata = true;
      parts.push(bytes);
    }
    at += size;
  }
  return { file: new Blob([...parts, source.slice(at)]), mayHaveMetadata };
}

/** Returns whether all tracks are harmless. */
function cleanTracks(movie: Box): boolean {
  const tracks = cleanChildren(movie).filter(({ type }) => type === "trak");
  const media = tracks.flatMap(cleanChildren).filter(({ type }) => type === "mdia");
  return media.map(cleanChildren).every(isHarmless);
}

function cleanChildren(parent: Box): Box[] {
  const children = [...listBoxes(parent.body)];
  for (const box of children) {
    if (METADATA.includes(box.type)) erase(box);
    if (DATED.includes(box.type)) eraseTimes(box);
  }
  return children;
}

/** Makes a box one of zeros that players skip. */
function erase({ bytes, body }: Box): void {
  bytes.set(utf8("free"), TYPE_AT);
  body.fill(0);
}

/** The times of creation and of change have 32 bits each in version 0, and 64 in version 1. */
function eraseTimes({ body }: Box): void {
  const end = VERSION_SIZE + (body[0] === 0 ? 8 : 16);
  ensure(end <= body.length, "a header is cut short");
  body.fill(0, VERSION_SIZE, end);
}

/** A drone or an action camera records its route as samples, in a track of subtitles or of data. */
function isHarmless(media: Box[]): boolean {
  return select(media, "hdlr").every(({ body }) => {
    const handler = toLatin1(body.subarray(HANDLER_AT, HANDLER_AT + 4));
    if (HARMLESS_HANDLERS.includes(handler)) return true;
    const [only, ...others] = selectWithin(selectWithin(select(media, "minf"), "stbl"), "stsd");
    if (!only || others.length > 0 || only.body.length > MAX_DESCRIPTION_BYTES) return false;
    const description = toLatin1(only.body);
    // Each frame of Motion JPEG is a file with metadata of its own.
    if (handler === "vide") return !/jpeg|mjp/.test(description);
    // Every iPhone video has tracks of keyed data, such as its orientation. Their description names the keys.
    return description.includes("mebx") && !description.includes("location");
  });
}

function select(boxes: Box[], type: string): Box[] {
  return boxes.filter((box) => box.type === type);
}

function selectWithin(parents: Box[], type: string): Box[] {
  return select(
    parents.flatMap(({ body }) => [...listBoxes(body)]),
    type,
  );
}

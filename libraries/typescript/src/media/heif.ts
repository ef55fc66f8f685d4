// Keeps the pictures of a HEIC or AVIF file, with the properties that show them: ISO/IEC 23008-12. All other items are
// overwritten. They stay in the lists, so Exif and XMP become empty ones that their readers accept.
import { concat } from "../protocol/encoding.ts";
import { Box, Fields, VERSION_SIZE } from "./box.ts";
import { type FileEdits, fromLatin1, refuseCodec, requireIntact } from "./edits.ts";
import { EMPTY_EXIF, EXIF_PREFIX, keepOrientation } from "./exif.ts";
import { cleanLocations, clearName, readKind } from "./tracks.ts";
import type { UsedBytes } from "./used-bytes.ts";

/** A part of an item. */
type Extent = { id: number; start: number; length: number };

const MAX_ENTRY_BYTES = 1_024;
const MAX_PADDED_BYTES = 1 << 20;
const XMP = "XMP";
const PICTURES = ["hvc1", "av01", "avc1", "grid", "iden", "iovl", "tmap"];
const PROPERTIES = "hvcC av1C avcC ispe pixi colr irot imir clap pasp auxC rloc clli mdcv amve a1op a1lx lsel".split(
  " ",
);

/** An Exif item begins with the offset of its TIFF header. */
const EXIF_START = fromLatin1(`\0\0\0\x06${EXIF_PREFIX}`);

const EMPTY_XMP = '<x:xmpmeta xmlns:x="adobe:ns:meta/"/>';

/** A movie may have a box of the same type, with its tags. */
export function isListOfPictures({ file, type, body, end }: Box): boolean {
  const handler = type === "meta" ? Box.tryRead(file, body + VERSION_SIZE, end) : undefined;
  return handler?.type === "hdlr" && readKind(handler) === "pict";
}

/** Plans the changes. Returns the box within `meta` that holds items' data, if there is one. */
export function cleanItems(meta: Box, used: UsedBytes): Box | undefined {
  meta.keepOnly(["hdlr", "dinf", "pitm", "iloc", "iinf", "iref", "iprp", "idat", "grpl"], VERSION_SIZE);
  clearName(meta.get("hdlr", VERSION_SIZE));
  cleanLocations(meta.find("dinf", VERSION_SIZE));
  const properties = meta.get("iprp", VERSION_SIZE);
  properties.keepOnly(["ipco", "ipma"]);
  properties.get("ipco").keepOnly(PROPERTIES);

  const types = readTypes(meta.get("iinf", VERSION_SIZE));
  const primary = meta.get("pitm", VERSION_SIZE);
  const shown = types.get(primary.readNumber(VERSION_SIZE, primary.version === 0 ? 2 : 4));
  if (!PICTURES.includes(shown ?? "")) throw refuseCodec();

  for (const { id, start, length } of listExtents(meta)) {
    const type = types.get(id) ?? "";
    used.add(start, length);
    if (PICTURES.includes(type)) continue;
    meta.file.overwrite(start, start + length, reduce(type, meta.file, start, length));
    // The item's further extents get only zeros.
    types.delete(id);
  }
  return meta.find("idat", VERSION_SIZE);
}

/** Returns each item's type by its id, and plans to overwrite its name with spaces. */
function readTypes(list: Box): Map<number, string> {
  const { file } = list;
  const types = new Map<number, string>();
  for (const entry of list.keepOnly(["infe"], VERSION_SIZE + (list.version === 0 ? 2 : 4))) {
    const idSize = entry.version === 2 ? 2 : 4;
    const nameAt = entry.body + VERSION_SIZE + idSize + 6;
    requireIntact(entry.version >= 2 && nameAt <= entry.end && entry.end - nameAt <= MAX_ENTRY_BYTES);
    const [name = "", contentType] = file.readText(nameAt, entry.end - nameAt).split("\0");
    file.replace(nameAt, nameAt + name.length, fromLatin1(" ".repeat(name.length)));

    const type = file.readText(nameAt - 4, 4);
    if (type === "jpeg") throw refuseCodec();
    const isXmp = type === "mime" && contentType === "application/rdf+xml";
    types.set(entry.readNumber(VERSION_SIZE, idSize), isXmp ? XMP : type);
  }
  return types;
}

/** Reads where the parts of each item lie: ISO/IEC 14496-12 §8.11.3. */
function* listExtents(meta: Box): Generator<Extent> {
  const itemData = meta.find("idat", VERSION_SIZE);
  const locations = meta.get("iloc", VERSION_SIZE);
  const { version } = locations;
  const fields = new Fields(locations);
  const sizes = fields.read(2);
  const idSize = version < 2 ? 2 : 4;
  for (let items = fields.read(idSize); items > 0; items--) {
    const id = fields.read(idSize);
    const method = version > 0 ? fields.read(2) & 15 : 0;
    // The data reference, all of which name this file.
    fields.read(2);
    requireIntact(method === 0 || (method === 1 && itemData));
    const origin = fields.read((sizes >> 4) & 15) + (method === 0 ? 0 : itemData!.body);
    for (let extents = fields.read(2); extents > 0; extents--) {
      fields.read(version > 0 ? sizes & 15 : 0);
      const start = origin + fields.read(sizes >> 12);
      const length = fields.read((sizes >> 8) & 15);
      requireIntact(length > 0);
      yield { id, start, length };
    }
  }
}

/** Returns what an item of metadata is to begin with. */
function reduce(type: string, file: FileEdits, start: number, length: number): Uint8Array | undefined {
  if (type === XMP && length >= EMPTY_XMP.length && length <= MAX_PADDED_BYTES) {
    return fromLatin1(EMPTY_XMP.padEnd(length));
  }
  if (type !== "Exif" || length < EXIF_START.length + EMPTY_EXIF.length) return undefined;
  const kept = keepOrientation(file, start + 4, length - 4);
  return concat(EXIF_START, kept && EXIF_START.length + kept.length <= length ? kept : EMPTY_EXIF);
}

// Keeps only the frames of an MP3, AAC or FLAC sound (RFC 9639). These formats have no container, so taggers put ID3, APE
// and other tags before and after the frames.
import { u8 } from "../protocol/encoding.ts";
import { createCrc } from "./crc.ts";
import { type FileEdits, requireIntact, Uncleanable } from "./edits.ts";

const ID3_HEADER_SIZE = 10;
const ID3_FOOTER_FLAG = 0x10;
const ID3V1_SIZE = 128;
const APE_FOOTER_SIZE = 32;
const ADTS_HEADER_SIZE = 7;
const LAST_BLOCK_FLAG = 0x80;
const SEEK_TABLE = 3;

/** The signature, and the block that describes the stream. */
const BARE_FLAC_HEADER_SIZE = 42;

const MPEG1_KILOBITS = [0, 32, 40, 48, 56, 64, 80, 96, 112, 128, 160, 192, 224, 256, 320];
const MPEG2_KILOBITS = [0, 8, 16, 24, 32, 40, 48, 56, 64, 80, 96, 112, 128, 144, 160];
const HERTZ = [44_100, 48_000, 32_000];

const computeFlacCrc = createCrc(16, 0x8005);

/** Plans the changes. */
export function cleanSound(file: FileEdits): void {
  let start = 0;
  while (measureId3(file, start) > 0) start += measureId3(file, start);
  const end = findTrailingTags(file);
  requireIntact(start < end);
  file.delete(0, start);
  if (file.readText(start, 4) === "fLaC") cleanFlac(file, start + 4, end);
  else keepFrames(file, start, end);
  file.delete(end, file.length);
}

/** Whether three frames of MP3 or AAC follow each other. Fewer occur by chance in other data. */
export function beginsFrames(file: FileEdits, start: number): boolean {
  let at = start;
  for (let i = 0; i < 3; i++) {
    const size = measureFrame(file, at);
    if (size === 0) return false;
    at += size;
  }
  return true;
}

/** Refuses a FLAC track of a container whose header has further blocks, which may be tags. */
export function requireBareFlacHeader(size: number): void {
  if (size > BARE_FLAC_HEADER_SIZE) throw new Uncleanable("its FLAC track has tags of its own");
}

function keepFrames(file: FileEdits, start: number, end: number): void {
  let keptEnd = start;
  for (let at = start; at < end;) {
    const size = measureFrame(file, at);
    const continues = at === keptEnd;
    if (size > 0 && isFrameEnd(file, at + size, end) && (continues || beginsFrames(file, at))) {
      file.delete(keptEnd, at);
      at += size;
      keptEnd = at;
    } else {
      at += measureId3(file, at) || 1;
    }
  }
  requireIntact(keptEnd > start);
  file.delete(keptEnd, end);
}

/** A frame that was cut short would otherwise take in the start of the tag that follows it. */
function isFrameEnd(file: FileEdits, at: number, end: number): boolean {
  return at === end || (at < end && (measureFrame(file, at) > 0 || /ID3|APE|TAG|LYR/.test(file.readText(at, 3))));
}

/** Returns the length of an MP3 frame, or of an AAC frame in ADTS, or else 0. */
function measureFrame(file: FileEdits, at: number): number {
  if (at + ADTS_HEADER_SIZE > file.length || file.readByte(at) !== 0xff) return 0;
  const kind = file.readByte(at + 1);
  const rates = file.readByte(at + 2);
  if ((kind & 0xf6) === 0xf0) {
    const size = (file.readNumber(at + 3, 3) >> 5) & 0x1fff;
    const hasSampleRate = ((rates >> 2) & 15) < 13;
    return hasSampleRate && size > ADTS_HEADER_SIZE ? size : 0;
  }
  const version = (kind >> 3) & 3;
  const kilobits = (version === 3 ? MPEG1_KILOBITS : MPEG2_KILOBITS)[rates >> 4];
  const hertz = HERTZ[(rates >> 2) & 3];
  if ((kind & 0xe6) !== 0xe2 || version === 1 || !kilobits || !hertz) return 0;
  // MPEG-2 halves both the samples of a frame and their rate. MPEG-2.5 halves the rate once more.
  return Math.floor((kilobits * (version === 0 ? 288_000 : 144_000)) / hertz) + ((rates >> 1) & 1);
}

/** Returns the length of an ID3v2 tag, or else 0. Its size has seven bits in each byte. */
function measureId3(file: FileEdits, at: number): number {
  if (at + ID3_HEADER_SIZE > file.length || file.readNumber(at, 3) !== 0x49_44_33) return 0;
  const version = file.readByte(at + 3);
  if (version < 2 || version > 4) return 0;
  const size = file.read(at + 6, 4).reduce((sum, digit) => (sum << 7) + (digit & 0x7f), 0);
  return size + (file.readByte(at + 5) & ID3_FOOTER_FLAG ? 2 * ID3_HEADER_SIZE : ID3_HEADER_SIZE);
}

/** Returns where the tags of ID3v1 and APE begin that end the file. */
function findTrailingTags(file: FileEdits): number {
  let end = file.length;
  if (end >= ID3V1_SIZE && file.readText(end - ID3V1_SIZE, 3) === "TAG") end -= ID3V1_SIZE;
  if (end < APE_FOOTER_SIZE || file.readText(end - APE_FOOTER_SIZE, 8) !== "APETAGEX") return end;
  const hasHeader = file.readByte(end - 9) & 0x80;
  return end - file.readLittleEndian(end - 20) - (hasHeader ? APE_FOOTER_SIZE : 0);
}

/** Keeps the stream's description and its seek table, whose offsets count from the first frame. */
function cleanFlac(file: FileEdits, first: number, end: number): void {
  let at = first;
  let lastKept = first;
  for (let isLast = false; !isLast;) {
    const kind = file.readByte(at);
    const next = at + 4 + file.readNumber(at + 1, 3);
    if (at === first || (kind & ~LAST_BLOCK_FLAG) === SEEK_TABLE) lastKept = at;
    else file.delete(at, next);
    isLast = kind >= LAST_BLOCK_FLAG;
    at = next;
  }
  requireIntact((file.readByte(first) & ~LAST_BLOCK_FLAG) === 0 && at < end);
  file.overwrite(lastKept, lastKept + 1, u8(file.readByte(lastKept) | LAST_BLOCK_FLAG));
  // A frame does not state its length, but ends with its checksum. So the checksum of whole frames is zero, and any other
  // result means that something else lies among them.
  requireIntact(computeFlacCrc(file.readAtMost(at, end - at)) === 0);
}

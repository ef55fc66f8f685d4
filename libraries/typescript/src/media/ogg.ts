// Empties the comments of an Opus or Vorbis sound in an Ogg file: RFC 3533 and RFC 7845. They are the second packet, and
// begin the second page. With a cover they fill many pages, and all later pages then get new numbers and checksums.
import { concat, u32, u8 } from "../protocol/encoding.ts";
import { createCrc } from "./crc.ts";
import { type FileEdits, fromLatin1, MAX_PARTS, refuseCodec, requireIntact, Uncleanable } from "./edits.ts";

type Page = { start: number; body: number; end: number; segments: Uint8Array };

const FLAGS_AT = 5;
const LAST_PAGE_FLAG = 4;
const SERIAL_AT = 14;
const SEQUENCE_AT = 18;
const CHECKSUM_AT = 22;
const SEGMENT_COUNT_AT = 26;

/** A packet is cut into segments of this size, and a shorter one ends it. */
const FULL_SEGMENT = 255;

/** No vendor and no comments, each as a length of zero. */
const EMPTY_OPUS_COMMENTS = fromLatin1("OpusTags\0\0\0\0\0\0\0\0");

const EMPTY_VORBIS_COMMENTS = fromLatin1("\x03vorbis\0\0\0\0\0\0\0\0\x01");

const computeCrc = createCrc(32, 0x04c11db7);

/** Plans the changes. */
export function cleanOgg(file: FileEdits): void {
  const pages = listPages(file);
  const first = pages[0]!;
  const codec = file.readText(first.body, 7);
  if (codec !== "OpusHea" && codec !== "\x01vorbis") throw refuseCodec();
  requireIntact(first.segments.length === 1 && first.segments[0]! < FULL_SEGMENT);

  // Vorbis has a third header, which the decoder needs. The last header ends its page.
  const isOpus = codec === "OpusHea";
  const { setup, soundPage } = readSetup(file, pages, isOpus ? 1 : 2);
  const comments = isOpus ? EMPTY_OPUS_COMMENTS : EMPTY_VORBIS_COMMENTS;
  const segments = Uint8Array.of(comments.length, ...(isOpus ? [] : listSegments(setup.length)));
  requireIntact(segments.length <= 255);
  const header = concat(fromLatin1("OggS".padEnd(SERIAL_AT, "\0")), file.read(SERIAL_AT, 4), new Uint8Array(8));
  const page = seal(concat(header, u8(segments.length), segments, comments, setup), 1);
  file.replace(first.end, pages[soundPage - 1]!.end, page);

  for (const [i, { start, end }] of soundPage > 2 ? pages.slice(soundPage).entries() : []) {
    const renumbered = seal(file.read(start, end - start).slice(), i + 2);
    file.replace(start, start + SEGMENT_COUNT_AT, renumbered.slice(0, SEGMENT_COUNT_AT));
  }
  file.delete(pages.at(-1)!.end, file.length);
}

/** Empties the comments among the three headers that Matroska stores after the first two's segments. */
export function eraseVorbisComments(file: FileEdits, start: number, end: number): void {
  let at = start + 2;
  let length = 0;
  while (file.readByte(at++) === FULL_SEGMENT) length += FULL_SEGMENT;
  length += file.readByte(at - 1);
  at += file.readByte(start + 1);
  requireIntact(at + length <= end && file.readText(at, 7) === "\x03vorbis");
  file.overwrite(at, at + length, EMPTY_VORBIS_COMMENTS);
}

/** Passes over the headers from the second page on. `setup` is the one after the comments, if any. */
function readSetup(file: FileEdits, pages: Page[], headers: number): { setup: Uint8Array; soundPage: number } {
  const setup: number[] = [];
  let ended = 0;
  let index = 1;
  for (; ended < headers; index++) {
    const page = pages[index];
    requireIntact(page && setup.length <= 0xffff);
    let at = page.body;
    for (const size of page.segments) {
      requireIntact(ended < headers);
      if (ended === 1) setup.push(...file.read(at, size));
      if (size < FULL_SEGMENT) ended++;
      at += size;
    }
  }
  return { setup: Uint8Array.from(setup), soundPage: index };
}

function listSegments(length: number): number[] {
  return [...new Uint8Array(Math.floor(length / FULL_SEGMENT)).fill(FULL_SEGMENT), length % FULL_SEGMENT];
}

/** Gives a page its number and its checksum. */
function seal(page: Uint8Array, sequence: number): Uint8Array {
  page.set(u32(sequence).reverse(), SEQUENCE_AT);
  page.set(u32(0), CHECKSUM_AT);
  page.set(u32(computeCrc(page)).reverse(), CHECKSUM_AT);
  return page;
}

function listPages(file: FileEdits): Page[] {
  const pages: Page[] = [];
  const serial = file.readNumber(SERIAL_AT, 4);
  for (let start = 0; file.readText(start, 4) === "OggS"; start = pages.at(-1)!.end) {
    if (file.readNumber(start + SERIAL_AT, 4) !== serial) throw new Uncleanable("it has several streams");
    const segments = file.read(start + SEGMENT_COUNT_AT + 1, file.readByte(start + SEGMENT_COUNT_AT));
    const body = start + SEGMENT_COUNT_AT + 1 + segments.length;
    const end = segments.reduce((sum, size) => sum + size, body);
    pages.push({ start, body, end, segments });
    requireIntact(end <= file.length && pages.length <= MAX_PARTS);
  }
  // What follows the stream's last page is a tag. Anywhere else it is damage, which more sound may follow.
  const last = pages.at(-1)!;
  requireIntact(last.end === file.length || file.readByte(last.start + FLAGS_AT) & LAST_PAGE_FLAG);
  return pages;
}

// Keeps the chunks that show a WebP picture (RFC 9649 §2), or that play a WAV sound.
import { concat, u32, u8 } from "../protocol/encoding.ts";
import { type FileEdits, fromLatin1, MAX_PARTS, requireIntact } from "./edits.ts";
import { keepOrientation } from "./exif.ts";

/** `end` includes the byte that pads an odd length. */
type Chunk = { type: string; start: number; body: number; end: number };

const FIRST_CHUNK_AT = 12;
const HEADER_SIZE = 8;
const FRAME_HEADER_SIZE = 16;
const XMP_FLAG = 0x04;
const EXIF_FLAG = 0x08;

/** Plans the changes of a picture. */
export function cleanWebP(file: FileEdits): void {
  const chunks = listFile(file);
  const [first] = chunks;
  requireIntact(first && ["VP8X", "VP8 ", "VP8L"].includes(first.type));
  let flags = file.readByte(first.body) & ~(XMP_FLAG | EXIF_FLAG);
  for (const chunk of chunks) {
    const { type, start, body, end } = chunk;
    const kept = type === "EXIF" && keepOrientation(file, body, end - body);
    if (type === "ANMF") {
      cleanFrame(file, chunk);
    } else if (kept) {
      flags |= EXIF_FLAG;
      file.replace(start, end, concat(fromLatin1(type), u32(kept.length).reverse(), kept));
    } else if (!["VP8 ", "VP8L", "VP8X", "ALPH", "ANIM", "ICCP"].includes(type)) {
      file.delete(start, end);
    }
  }
  if (first.type === "VP8X") file.overwrite(first.body, first.body + 1, u8(flags));
  endFile(file, chunks.at(-1)!.end);
}

/** Plans the changes of a sound. */
export function cleanWave(file: FileEdits): void {
  const chunks = listFile(file);
  requireIntact(chunks.some(({ type, body, end }) => type === "data" && end > body));
  for (const { type, start, end } of chunks) if (!["fmt ", "fact", "data"].includes(type)) file.delete(start, end);
  endFile(file, chunks.at(-1)!.end);
}

/** A frame of an animation holds chunks of its own. */
function cleanFrame(file: FileEdits, frame: Chunk): void {
  const removedBefore = file.removedBytes;
  for (const { type, start, end } of list(file, frame.body + FRAME_HEADER_SIZE, frame.end)) {
    if (!["VP8 ", "VP8L", "ALPH"].includes(type)) file.delete(start, end);
  }
  writeSize(file, frame.start, frame.end - frame.body - (file.removedBytes - removedBefore));
}

function endFile(file: FileEdits, end: number): void {
  file.delete(end, file.length);
  writeSize(file, 0, file.length - file.removedBytes - HEADER_SIZE);
}

function writeSize(file: FileEdits, chunk: number, size: number): void {
  file.replace(chunk + 4, chunk + HEADER_SIZE, u32(size).reverse());
}

function listFile(file: FileEdits): Chunk[] {
  return list(file, FIRST_CHUNK_AT, Math.min(file.length, HEADER_SIZE + file.readLittleEndian(4)));
}

function list(file: FileEdits, first: number, end: number): Chunk[] {
  const chunks: Chunk[] = [];
  for (let start = first; end - start >= HEADER_SIZE; start = chunks.at(-1)!.end) {
    const type = file.readText(start, 4);
    const length = file.readLittleEndian(start + 4);
    const body = start + HEADER_SIZE;
    // A recorder that writes to a pipe cannot know the length of its sound, and states a huge one.
    const isOpen = type === "data" && length >= 0x7fff_0000;
    // Others state too short a length for the whole file.
    const limit = type === "data" ? file.length : end;
    requireIntact((isOpen || length <= limit - body) && chunks.length < MAX_PARTS);
    chunks.push({ type, start, body, end: Math.min(limit, body + length + (length % 2)) });
  }
  return chunks;
}

// Removes the extensions of a GIF file, except those for timing, looping and colours.
import { type FileEdits, requireIntact } from "./edits.ts";

/** A frame, an extension, or the trailer. */
export type GifBlock = { kind: number; start: number; end: number };

/** The kind of a frame. */
export const IMAGE = 0x2c;

const EXTENSION = 0x21;
const TRAILER = 0x3b;
const SCREEN_SIZE = 13;
const SCREEN_FLAGS_AT = 10;
const DESCRIPTOR_SIZE = 10;
const CONTROL_LABEL = 0xf9;
const APPLICATION_LABEL = 0xff;

/** Looping, and the colour profile. */
const KEPT_APPLICATIONS = ["NETSCAPE", "ANIMEXTS", "ICCRGBG1"];

/** Plans the changes. */
export function cleanGif(file: FileEdits): void {
  for (const { kind, start, end } of listBlocks(file)) {
    if (kind === EXTENSION && !isNeeded(file, start)) file.delete(start, end);
    if (kind === TRAILER) file.delete(end, file.length);
  }
}

/** Yields the blocks up to the trailer, which some programs leave out. */
export function* listBlocks(file: FileEdits): Generator<GifBlock> {
  let at = SCREEN_SIZE + getPaletteSize(file.readByte(SCREEN_FLAGS_AT));
  while (at !== file.length) {
    const start = at;
    const kind = file.readByte(at);
    if (kind === TRAILER) return yield { kind, start, end: at + 1 };
    requireIntact(kind === EXTENSION || kind === IMAGE);
    // The size of an image's LZW codes follows its palette.
    at += kind === EXTENSION ? 2 : DESCRIPTOR_SIZE + getPaletteSize(file.readByte(at + DESCRIPTOR_SIZE - 1)) + 1;
    for (let size = file.readByte(at++); size > 0; size = file.readByte(at++)) at += size;
    yield { kind, start, end: at };
  }
}

function isNeeded(file: FileEdits, extension: number): boolean {
  const label = file.readByte(extension + 1);
  if (label === APPLICATION_LABEL) return KEPT_APPLICATIONS.includes(file.readText(extension + 3, 8));
  return label === CONTROL_LABEL;
}

function getPaletteSize(flags: number): number {
  return flags & 0x80 ? 3 << ((flags & 7) + 1) : 0;
}

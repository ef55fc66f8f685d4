// Removes the chunks of a PNG file that do not change how it looks, and what follows its last chunk.
import CRC32 from "crc-32";
import { concat, u32 } from "../protocol/encoding.ts";
import { type FileEdits, fromLatin1 } from "./edits.ts";
import { keepOrientation } from "./exif.ts";

const SIGNATURE_SIZE = 8;

/** A chunk's length, type and checksum. */
const FRAME_SIZE = 12;

/** The chunks for pixels, colour, transparency, size and animation. CgBI marks Apple's variant. */
const NEEDED = "IHDR PLTE IDAT CgBI tRNS cHRM gAMA iCCP sBIT sRGB cICP mDCV cLLI bKGD pHYs acTL fcTL fdAT".split(" ");

/** Plans the changes. */
export function cleanPng(file: FileEdits): void {
  let at = SIGNATURE_SIZE;
  for (let type = file.readText(at + 4, 4); type !== "IEND"; type = file.readText(at + 4, 4)) {
    const length = file.readNumber(at, 4);
    if (!NEEDED.includes(type)) {
      const kept = type === "eXIf" ? keepOrientation(file, at + 8, length) : undefined;
      file.replace(at, at + FRAME_SIZE + length, kept ? createChunk(type, kept) : new Uint8Array());
    }
    at += FRAME_SIZE + length;
  }
  file.replace(at, file.length, createChunk("IEND", new Uint8Array()));
}

function createChunk(type: string, data: Uint8Array): Uint8Array {
  const checked = concat(fromLatin1(type), data);
  return concat(u32(data.length), checked, u32(CRC32.buf(checked)));
}

// Overwrites the user data within frames of H.264 and HEVC, where some cars and camcorders record their position.
// A frame is a list of NAL units, each after its length (ISO/IEC 14496-15). Units of supplemental information (SEI) hold
// messages, of which decoders need some, but never the "unregistered user data" (ITU H.264 §D.1).
import type { FileEdits } from "./edits.ts";

/** How a track frames its units. */
export type NalUnits = { isHevc: boolean; lengthSize: number };

const USER_DATA = 5;
const ESCAPE = 3;
const FILLER = 0xff;

/** `settings` is the offset of the decoder's configuration record. */
export function readNalUnits(file: FileEdits, settings: number, isHevc: boolean): NalUnits {
  return { isHevc, lengthSize: (file.readByte(settings + (isHevc ? 21 : 4)) & 3) + 1 };
}

/** Returns false, and changes nothing, if the units' lengths do not add up to the frame. */
export function tryCleanFrame(file: FileEdits, { isHevc, lengthSize }: NalUnits, frame: number, end: number): boolean {
  const supplements: [start: number, end: number][] = [];
  for (let at = frame; end - at >= lengthSize;) {
    const start = at + lengthSize;
    at = start + file.readNumber(at, lengthSize);
    if (at > end) return false;
    if (at - start > 2 && isSupplement(file.readByte(start), isHevc)) supplements.push([start + (isHevc ? 2 : 1), at]);
  }
  for (const [start, unitEnd] of supplements) file.replace(start, unitEnd, blank(file.read(start, unitEnd - start)));
  return true;
}

function isSupplement(header: number, isHevc: boolean): boolean {
  return isHevc ? [39, 40].includes((header >> 1) & 63) : (header & 31) === 6;
}

/**
 * Fills the user data among some messages. Each is a type, a size and a payload. An encoder puts an escape after two
 * zeros, which sizes do not count. So each escape stays with its zeros, and only a byte below 4 may follow it.
 */
function blank(messages: Uint8Array): Uint8Array {
  const blanked = messages.slice();
  const isEscape = (i: number) => messages[i] === ESCAPE && messages[i - 1] === 0 && messages[i - 2] === 0;
  let at = 0;

  /** Reads a type or a size, which is the sum of its bytes up to the first one below 255. */
  function readCount(): number {
    let sum = 0;
    while (at < messages.length) {
      at++;
      if (isEscape(at - 1)) continue;
      sum += messages[at - 1]!;
      if (messages[at - 1] !== 255) break;
    }
    return sum;
  }

  // The last byte ends the unit.
  while (at < messages.length - 1) {
    const type = readCount();
    for (let left = readCount(); left > 0 && at < messages.length; at++) {
      if (isEscape(at)) continue;
      left--;
      if (type !== USER_DATA || isEscape(at + 1) || isEscape(at + 2)) continue;
      blanked[at] = isEscape(at - 1) ? 1 : FILLER;
    }
  }
  return blanked;
}

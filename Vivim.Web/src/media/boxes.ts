// The boxes of an ISO base media file: ISO/IEC 14496-12 §4.2.
import { ensure } from "@vivim/client/internal/protocol/encoding.ts";
import { toLatin1 } from "./type.ts";

/** Fewer bytes may remain after the last box, as QuickTime ends some lists with zeros. */
export const MIN_HEADER_BYTES = 8;

/** A header with a size of 64 bits. */
export const MAX_HEADER_BYTES = 16;

/** `size` includes the header. */
export type Header = { type: string; size: number; headerSize: number };

/** `bytes` is the whole box and `body` its content. Both are views of the parent's bytes. */
export type Box = { type: string; bytes: Uint8Array; body: Uint8Array };

/** Parses the start of a box for which `room` bytes remain. Throws Invalid if it does not fit. */
export function parseHeader(start: Uint8Array, room: number): Header {
  const view = new DataView(start.buffer, start.byteOffset, start.length);
  const shortSize = view.getUint32(0);
  const headerSize = shortSize === 1 ? MAX_HEADER_BYTES : MIN_HEADER_BYTES;
  ensure(headerSize <= room, "a box is cut short");
  const size = shortSize === 1 ? Number(view.getBigUint64(MIN_HEADER_BYTES)) : shortSize || room;
  ensure(size >= headerSize && size <= room, "a box does not fit its parent");
  return { type: toLatin1(start.subarray(4, MIN_HEADER_BYTES)), size, headerSize };
}

/** Lists the boxes within some bytes. */
export function* listBoxes(parent: Uint8Array): Generator<Box> {
  for (let rest = parent; rest.length >= MIN_HEADER_BYTES;) {
    const { type, size, headerSize } = parseHeader(rest, rest.length);
    yield { type, bytes: rest.subarray(0, size), body: rest.subarray(headerSize, size) };
    rest = rest.subarray(size);
  }
}

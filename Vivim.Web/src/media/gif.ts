// Removes a GIF's metadata: docs/spec/social.md#metadata. It mirrors Vivim.Protocol/Media/GifMetadata.cs, so change both.
import { ensure, Reader } from "@vivim/client/internal/protocol/encoding.ts";
import { toLatin1 } from "./type.ts";

const SCREEN_SIZE = 13;
const SCREEN_FLAGS_AT = 10;
const DESCRIPTOR_SIZE = 9;
const EXTENSION = 0x21;
const IMAGE = 0x2c;
const TRAILER = 0x3b;
const COMMENT_LABEL = 0xfe;
const APPLICATION_LABEL = 0xff;

/** Looping, and the colour profile. */
const KEPT_APPLICATIONS = ["NETSCAPE", "ANIMEXTS", "ICCRGBG1"];

/** Returns the file without its comments, other applications' data, and what follows it. Throws Invalid if it is damaged. */
export function cleanGif(file: Uint8Array): Uint8Array<ArrayBuffer> {
  const reader = new Reader(file);
  const cleaned = new Uint8Array(file.length);
  let length = 0;
  function keep(bytes: Uint8Array): void {
    cleaned.set(bytes, length);
    length += bytes.length;
  }

  keep(reader.capture(() => skipPalette(reader, reader.raw(SCREEN_SIZE)[SCREEN_FLAGS_AT]!)).bytes);
  for (;;) {
    const { bytes: block } = reader.capture(() => skipBlock(reader));
    if (!isMetadata(block)) keep(block);
    if (block[0] === TRAILER) return cleaned.subarray(0, length);
  }
}

function skipBlock(reader: Reader): void {
  const kind = reader.u8();
  if (kind === TRAILER) return;
  ensure(kind === EXTENSION || kind === IMAGE, "a block is of no known kind");
  if (kind === IMAGE) skipPalette(reader, reader.raw(DESCRIPTOR_SIZE).at(-1)!);
  // An extension's label, or the size of an image's LZW codes.
  reader.u8();
  for (let size = reader.u8(); size > 0; size = reader.u8()) reader.raw(size);
}

function skipPalette(reader: Reader, flags: number): void {
  if (flags & 0x80) reader.raw(3 << ((flags & 7) + 1));
}

function isMetadata(block: Uint8Array): boolean {
  const [kind, label] = block;
  if (kind !== EXTENSION) return false;
  const isKept = KEPT_APPLICATIONS.includes(toLatin1(block.subarray(3, 11)));
  return label === COMMENT_LABEL || (label === APPLICATION_LABEL && !isKept);
}

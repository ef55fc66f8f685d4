// Tells a GIF or a video by its first bytes, as Vivim.Protocol/Content/MediaType.cs does. Names and types are often wrong.
import { toLatin1 } from "@vivim/client/internal/media/edits.ts";

/** The bytes that decide. */
export const HEADER_BYTES = 1_445;

const EBML_START = "\x1A\x45\xDF\xA3";
const EBML_HEADER_BYTES = 48;
const MAJOR_BRAND_AT = 8;
const MINOR_VERSION_AT = 12;
const BRAND_SIZE = 4;

/** The starts of brands. A file also lists the general brands that it meets, so the specific ones come first. */
const BRANDS: [start: RegExp, type: string | undefined][] = [
  // Photos have the same container.
  [/^(avif|avis|hei|hev|mif1|msf1|crx )/, undefined],
  [/^qt {2}/, "video/quicktime"],
  [/^M4V/, "video/mp4"],
  [/^M4[AB] /, undefined],
  [/^mp4/, "video/mp4"],
  [/^3g/, "video/3gpp"],
  [/^(iso|avc1)/, "video/mp4"],
];

/** Returns the type of a GIF, MP4, MOV, 3GP or WebM file, and undefined for any other. */
export function findMovingType(header: Uint8Array): string | undefined {
  const text = toLatin1(header);
  if (/^GIF8[79]a/.test(text)) return "image/gif";
  if (text.startsWith(EBML_START) && text.slice(0, EBML_HEADER_BYTES).includes("webm")) return "video/webm";
  if (header.length < MINOR_VERSION_AT) return undefined;
  const firstBox = text.slice(4, 8);
  // Older QuickTime files have no brands. A size below 16 MiB tells their first box from a text.
  if (header[0] === 0 && (firstBox === "moov" || firstBox === "wide")) return "video/quicktime";
  const size = new DataView(header.buffer, header.byteOffset).getUint32(0);
  if (firstBox !== "ftyp" || size > header.length || size % BRAND_SIZE !== 0) return undefined;
  const brands: string[] = [];
  for (let at = MAJOR_BRAND_AT; at < size; at += BRAND_SIZE) {
    if (at !== MINOR_VERSION_AT) brands.push(text.slice(at, at + BRAND_SIZE));
  }
  return BRANDS.find(([start]) => brands.some((brand) => start.test(brand)))?.[1];
}

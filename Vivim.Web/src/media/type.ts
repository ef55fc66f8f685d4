// Tells a GIF or a video by its first bytes, as Vivim.Protocol/Content/MediaType.cs does. Names and types are often wrong.

/** The bytes that decide. */
export const HEADER_BYTES = 1_445;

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

/** One character for each byte. */
export function toLatin1(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => String.fromCharCode(byte)).join("");
}

/** Returns the type of a GIF, MP4, MOV or 3GP file, and undefined for any other. */
export function findMovingType(header: Uint8Array): string | undefined {
  const text = toLatin1(header);
  if (/^GIF8[79]a/.test(text)) return "image/gif";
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

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { findMovingType } from "../src/media/type.ts";
import { checkPixels, type Fit } from "../src/pictures/measure.ts";
import { HUGE, locateTagged } from "./support/media.ts";

const readTagged = (extension: string) => readFileSync(locateTagged(extension));
const check = (bytes: Uint8Array): Promise<Fit> => checkPixels(new Blob([new Uint8Array(bytes)]));

/** Overwrites the bytes that lie at an offset from a mark. */
function patch(bytes: Buffer, mark: string, offset: number, hex: string): Buffer {
  bytes.write(hex, bytes.lastIndexOf(mark, "latin1") + offset, "hex");
  return bytes;
}

test("the first bytes tell a video from a photo and from sound in the same container", () => {
  const types = { gif: "image/gif", mp4: "video/mp4", mov: "video/quicktime", webm: "video/webm" };
  for (const [extension, type] of Object.entries(types)) assert.equal(findMovingType(readTagged(extension)), type);
  for (const extension of ["heic", "avif", "m4a", "jpg", "mkv"])
    assert.equal(findMovingType(readTagged(extension)), undefined);
  assert.equal(findMovingType(new Uint8Array()), undefined);
});

test("a picture may be decoded only if its headers state a size within the limit", async () => {
  for (const extension of ["jpg", "png", "gif", "webp", "heic", "avif"]) {
    assert.equal(await check(readTagged(extension)), "fits", extension);
    assert.equal(await check(readTagged(extension).subarray(0, 18)), "unknown", extension);
  }
  assert.equal(await check(readTagged("tif")), "unknown");
  assert.equal(await check(patch(readTagged("png"), "IHDR", 4, "0000200000002000")), "fits");

  const tooLarge = {
    png: readFileSync(HUGE),
    "png, by one row": patch(readTagged("png"), "IHDR", 4, "0000200000002001"),
    jpeg: patch(readTagged("jpg"), "\xFF\xC0", 5, "4e204e20"),
    "gif screen": patch(readTagged("gif"), "GIF89a", 6, "204e204e"),
    "gif frame": patch(readTagged("gif"), ",\0\0\0\0", 5, "204e204e"),
    webp: patch(readTagged("webp"), "VP8X", 12, "204e00204e00"),
    "lossy webp": patch(Buffer.from("RIFF....WEBPVP8 ".padEnd(30)), "VP8 ", 14, "ff3fff3f"),
    "lossless webp": patch(Buffer.from("RIFF....WEBPVP8L".padEnd(30)), "VP8L", 9, "ffffff0f"),
    avif: patch(readTagged("avif"), "ispe", 8, "00004e2000004e20"),
    "bmp, from the top": patch(Buffer.from("BM".padEnd(30)), "BM", 14, "28000000204e0000e0b1ffff"),
  };
  for (const [name, bytes] of Object.entries(tooLarge)) assert.equal(await check(bytes), "too-large", name);
});

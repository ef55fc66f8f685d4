import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { concat, Invalid, u32, u64, utf8 } from "@vivim/client/internal/protocol/encoding.ts";
import { cleanGif } from "../src/media/gif.ts";
import { cleanMovie } from "../src/media/movie.ts";
import { findMovingType, toLatin1 } from "../src/media/type.ts";
import { ANIMATED, locateTagged, SUBTITLED } from "./support/media.ts";

const readTagged = (extension: string) => new Uint8Array(readFileSync(locateTagged(extension)));

function box(type: string, ...parts: (Uint8Array | string)[]): Uint8Array<ArrayBuffer> {
  const body = concat(...parts.map((part) => (typeof part === "string" ? utf8(part) : part)));
  return concat(u32(8 + body.length), utf8(type), body);
}

function createMovie(handler: string, description: string): Uint8Array<ArrayBuffer> {
  const table = box("minf", box("stbl", box("stsd", description)));
  return box("moov", box("trak", box("mdia", box("hdlr", new Uint8Array(8), handler), table)));
}

async function clean(
  bytes: Uint8Array<ArrayBuffer>,
): Promise<{ bytes: Uint8Array<ArrayBuffer>; mayHaveMetadata: boolean }> {
  const { file, mayHaveMetadata } = await cleanMovie(new Blob([bytes]));
  return { bytes: new Uint8Array(await file.arrayBuffer()), mayHaveMetadata };
}

test("the first bytes tell a video from a photo and from sound in the same container", () => {
  const types = { gif: "image/gif", mp4: "video/mp4", mov: "video/quicktime" };
  for (const [extension, type] of Object.entries(types)) assert.equal(findMovingType(readTagged(extension)), type);
  for (const extension of ["heic", "avif", "m4a", "jpg"])
    assert.equal(findMovingType(readTagged(extension)), undefined);
  assert.equal(findMovingType(new Uint8Array()), undefined);
});

test("a GIF loses its comment, its XMP and what follows it, and keeps looping", () => {
  const original = readFileSync(ANIMATED);
  const cleaned = cleanGif(concat(original, utf8("a trailer")));
  assert.match(toLatin1(original), /Ida Example/);
  assert.doesNotMatch(toLatin1(cleaned), /Ida Example|XMP|a trailer/);
  assert.match(toLatin1(cleaned), /NETSCAPE/);
  assert.deepEqual(cleanGif(cleaned), cleaned);
});

test("a video loses its author and its position, and keeps its size", async () => {
  for (const original of ["mp4", "mov"].map(readTagged)) {
    const cleaned = await clean(original);
    assert.match(toLatin1(original), /Ida Example/);
    assert.doesNotMatch(toLatin1(cleaned.bytes), /Ida Example|udta/);
    assert.equal(cleaned.bytes.length, original.length);
    assert.equal(cleaned.mayHaveMetadata, false);
    assert.deepEqual(await clean(cleaned.bytes), cleaned);
  }
});

test("times of both widths are erased, and boxes with a long or an open size", async () => {
  const fill = (length: number, byte: number) => new Uint8Array(length).fill(byte);
  const build = (byte: number, type: string) =>
    concat(
      box(
        "moov",
        box("mvhd", u32(0), fill(8, byte), "kept"),
        box("trak", box("tkhd", u32(1 << 24), fill(16, byte), "kept")),
      ),
      concat(u32(1), utf8(type), u64(20n), fill(4, byte)),
      concat(u32(0), utf8(type), fill(5, byte)),
    );
  assert.deepEqual((await clean(build(7, "uuid"))).bytes, build(0, "free"));
});

test("a track that may hold a route is reported", async () => {
  assert.equal((await clean(new Uint8Array(readFileSync(SUBTITLED)))).mayHaveMetadata, true);
  for (const [handler, description, expected] of [
    ["vide", "avc1", false],
    ["vide", "jpeg", true],
    ["soun", "mp4a", false],
    ["meta", "mebx orientation", false],
    ["meta", "mebx location", true],
    ["meta", "gpmd", true],
  ] as const) {
    assert.equal((await clean(createMovie(handler, description))).mayHaveMetadata, expected, description);
  }
});

test("a file that is cut short is damaged", async () => {
  const gif = readTagged("gif");
  for (let length = 0; length < gif.length; length++) assert.throws(() => cleanGif(gif.subarray(0, length)), Invalid);
  await assert.rejects(clean(readTagged("mp4").slice(0, -20)), Invalid);
  await assert.rejects(clean(concat(u32(1), utf8("mdat"), u32(0))), Invalid);
  await assert.rejects(clean(box("moov", box("mvhd", u32(0)))), Invalid);
});

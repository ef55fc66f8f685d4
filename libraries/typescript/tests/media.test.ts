import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { removeMetadata, Uncleanable } from "../src/media/clean.ts";
import { fromLatin1 } from "../src/media/edits.ts";
import { concat, sha256, toHex } from "../src/protocol/encoding.ts";

/** Vivim.Tests/fixtures/media/README.md explains the fields. */
type Vector = {
  title: string;
  file?: string;
  cut?: number;
  text?: string;
  name?: string;
  sha256?: string;
  refused?: string;
};

const FOLDER = join(import.meta.dirname, "../../../Vivim.Tests/fixtures/media");
const VECTORS = JSON.parse(readFileSync(join(FOLDER, "vectors.json"), "utf8")) as Vector[];

function readInput({ file, cut = 0, text = "" }: Vector): Uint8Array<ArrayBuffer> {
  const start = file ? readFileSync(join(FOLDER, file)) : new Uint8Array();
  return concat(start.subarray(0, start.length - cut), fromLatin1(text));
}

test("each vector gives its bytes or its refusal, and cleaning twice changes nothing", async () => {
  for (const vector of VECTORS) {
    const source = new Blob([readInput(vector)]);
    const cleaning = removeMetadata(source, vector);
    if (vector.refused) {
      await assert.rejects(cleaning, new Uncleanable(vector.refused), vector.title);
      continue;
    }
    const cleaned = await cleaning;
    assert.equal(cleaned === source ? undefined : toHex(sha256(await cleaned.bytes())), vector.sha256, vector.title);
    assert.equal(await removeMetadata(cleaned), cleaned, vector.title);
  }
});

test("unknown bytes are refused if their sender calls them a picture", async () => {
  await assert.rejects(removeMetadata(new Blob([Uint8Array.of(0, 1, 2)]), { mediaType: "image/x-new" }), Uncleanable);
});

test("a damaged file is cleaned or refused, and causes no other error", async () => {
  let seed = 1;
  function pick(count: number): number {
    seed = (seed * 48_271) % 0x7fffffff;
    return seed % count;
  }

  for (const vector of VECTORS.filter(({ file, cut, text }) => file && !cut && !text)) {
    const original = readInput(vector);
    for (let i = 0; i < 20; i++) {
      const damaged = original.slice(0, i % 4 === 0 ? 1 + pick(original.length) : undefined);
      for (let flips = 0; flips < 4; flips++) damaged[pick(damaged.length)] = pick(256);
      await removeMetadata(new Blob([damaged])).catch((error: unknown) => {
        assert.ok(error instanceof Uncleanable, `${vector.title}: ${String(error)}`);
      });
    }
  }
});

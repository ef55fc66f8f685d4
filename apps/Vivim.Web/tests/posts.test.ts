import assert from "node:assert/strict";
import { test } from "node:test";
import type { FeedPost } from "@vivim/client/protos/social_pb.js";
import type { PendingEntry } from "../src/outbox/pending.ts";
import { getExtension, getPlayer, isHeic, isPicture } from "../src/pictures/formats.ts";
import { findHiddenParents } from "../src/posts/hidden-parents.ts";
import { applyPending } from "../src/posts/optimistic.ts";

const HEART = "\u2764";

function countAfter(counts: Record<string, number>, ownReaction: string, ...pending: string[]): [string, number][] {
  const reactions = Object.entries(counts).map(([emoji, count]) => ({ emoji, count }));
  const entries = pending.map((emoji) => ({
    action: { case: emoji ? "react" : "unreact", value: { post: Uint8Array.of(1), emoji } },
  }));
  const changes = applyPending({ id: "01", ownReaction, reactions } as FeedPost, entries as PendingEntry[]);
  return changes.reactions.map(({ emoji, count }) => [emoji, count]);
}

test("reactions that differ only in variation selectors count together", () => {
  assert.deepEqual(countAfter({ [HEART]: 2, [`${HEART}\ufe0e`]: 1 }, ""), [[HEART, 3]]);
  assert.deepEqual(countAfter({ [HEART]: 2 }, "", `${HEART}\ufe0f`), [[HEART, 3]]);
  assert.deepEqual(countAfter({ [HEART]: 2 }, `${HEART}\ufe0f`), [[HEART, 2]]);
  assert.deepEqual(countAfter({ [HEART]: 2 }, `${HEART}\ufe0f`, ""), [[HEART, 1]]);
  assert.equal(countAfter({ "👍": 1 }, "", "👍🏽").length, 2);
});

test("the user's reaction counts even if the node does not list it", () => {
  assert.deepEqual(countAfter({}, "🎉"), [["🎉", 1]]);
});

test("the user's replies to a blocked person stay in their thread", () => {
  const post = (id: string, replyTo: string, author = "me") => ({ id, replyTo, author, cursor: "", timeMs: 0n });
  const exchange = [post("mine1", "blocked1"), post("mine2", "blocked2"), post("theirs", "muted", "other")];
  assert.deepEqual(findHiddenParents("blocked1", exchange, "me"), ["blocked2"]);
  assert.deepEqual(findHiddenParents("mine1", exchange, "me"), ["blocked2"]);
  assert.deepEqual(findHiddenParents("mine2", exchange, "me"), []);
  const thread = [post("first", ""), post("aside", "first"), ...exchange];
  assert.deepEqual(findHiddenParents("first", thread, "me"), ["blocked1", "blocked2", "muted"]);
  assert.deepEqual(findHiddenParents("aside", thread, "me"), []);
});

test("media from phones have an extension, and are shown or played", () => {
  const extensions = {
    image: { heic: ".heic", heif: ".heif", avif: ".avif", tiff: ".tiff" },
    video: { quicktime: ".mov", mp4: ".mp4", "3gpp": ".3gp", "x-matroska": ".mkv" },
    audio: { mp4: ".m4a", aac: ".aac", flac: ".flac", amr: ".amr" },
  };
  for (const [kind, subtypes] of Object.entries(extensions)) {
    for (const [subtype, extension] of Object.entries(subtypes)) {
      const mediaType = `${kind}/${subtype}`;
      assert.equal(getExtension(mediaType), extension);
      assert.equal(isPicture({ mediaType }) ? "image" : getPlayer(mediaType), kind);
    }
  }
  for (const mediaType of ["image/svg+xml", "text/html", "video/unknown"]) {
    assert.ok(!getExtension(mediaType) && !getPlayer(mediaType) && !isPicture({ mediaType }));
  }
});

test("a HEIC photo is known by its first bytes", async () => {
  const results = ["heic", "heix", "mif1", "avif", "qt  "].map((brand) => isHeic(new Blob([`\0\0\0\x18ftyp${brand}`])));
  assert.deepEqual(await Promise.all(results), [true, true, true, false, false]);
});

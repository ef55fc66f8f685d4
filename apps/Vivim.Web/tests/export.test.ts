// Runs docs/spec/vectors/export.json, which AccountCopyTests writes with the command line's code, and reads zip files.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { decodeHistory, encodeHistory } from "@vivim/client/internal/messages/transfer/format.ts";
import { strFromU8, strToU8, zipSync } from "fflate";
import { CopyNames } from "../src/moving/copy-names.ts";
import type { AccountCopy } from "../src/moving/copy.ts";
import { findExport } from "../src/moving/export-files.ts";
import { renderPages } from "../src/moving/pages.ts";
import { ZippedFolder } from "../src/moving/zip.ts";

const vectors: {
  names: { name: string; alt: string; mediaType: string; path: string }[];
  copies: { copy: AccountCopy; pages: Record<string, string> }[];
  history: unknown;
} = JSON.parse(readFileSync(new URL("../../../docs/spec/vectors/export.json", import.meta.url), "utf8"));

const TEXT = strToU8("some words ".repeat(20));

test("files get the names that the command line gives them", () => {
  const names = new CopyNames();
  for (const file of vectors.names) assert.equal(names.nameFile("media/day", file), file.path);
});

test("the pages are those of the command line", () => {
  for (const { copy, pages } of vectors.copies) assert.deepEqual(Object.fromEntries(renderPages(copy)), pages);
});

test("the command line's history keeps every field here", () => {
  const history = decodeHistory(strToU8(JSON.stringify(vectors.history)));
  assert.deepEqual(JSON.parse(strFromU8(encodeHistory(history))), vectors.history);
});

test("a file and its named copy both come back from the zip file", async () => {
  const folder = new ZippedFolder();
  const file = new Blob(["picture"]);
  await folder.addFile("files/cid", file);
  await folder.addFile("media/picture.jpg", file);
  folder.add("account.json", TEXT);

  const read = await findExport(folder.finish());

  for (const path of ["files/cid", "media/picture.jpg"]) assert.equal(await (await read(path))?.text(), "picture");
  assert.equal(await read("logs.bin"), undefined);
});

test("an export is found in a zip file as other programs pack it", async () => {
  for (const root of ["", "my account/", "Downloads\\my account\\"]) {
    const entries = {
      [`${root}account.json`]: TEXT,
      [`__MACOSX/${root}._account.json`]: TEXT,
      [`${root}logs.bin`]: TEXT,
    };
    const zip = zipSync(entries, { level: 6, extra: { 0x5455: new Uint8Array(5) }, comment: "packed again" });

    const read = await findExport(new Blob([zip, "a comment"]));

    assert.deepEqual(await (await read("logs.bin"))?.bytes(), TEXT);
  }
});

test("a zip file must be whole, and hold exactly one export", async () => {
  const pack = (...paths: string[]) => new Blob([zipSync(Object.fromEntries(paths.map((path) => [path, TEXT])))]);
  await assert.rejects(findExport(pack("account.json").slice(0, -1)), /damaged, or no export/);
  await assert.rejects(findExport(pack("letter.txt")), /damaged, or no export/);
  await assert.rejects(findExport(pack("first/account.json", "second/history.bin")), /several exports/);
});

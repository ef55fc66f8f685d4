// Compresses what Vite has built into dist/, which the gateway embeds. With --check it only compares the two.
import { deepStrictEqual } from "node:assert";
import { globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import { brotliCompressSync, brotliDecompressSync } from "node:zlib";

const BUILT = "../artifacts/web";

const built = new Map(globSync("**/*.*", { cwd: BUILT }).map((name) => [name, readFileSync(`${BUILT}/${name}`)]));

// Vite lists the licences of the page's packages, but not those of a worker's.
const ofWorker = globSync("node_modules/{events,graphology*}/LICENSE*").sort()
  .map((file) => `\n## ${basename(dirname(file))}\n\n${readFileSync(file)}`);
built.set("licenses.txt", Buffer.from(built.get("licenses.txt") + ofWorker.join("")));

if (process.argv.includes("--check")) {
  // Another version of Brotli may compress differently, so this compares the plain bytes.
  const packed = globSync("**/*.br", { cwd: "dist" }).map((name) => name.slice(0, -".br".length));
  const differs = (name: string) =>
    !packed.includes(name) || !built.get(name)?.equals(brotliDecompressSync(readFileSync(`dist/${name}.br`)));
  deepStrictEqual([...packed, ...built.keys()].filter(differs), [], "dist/ is not what the source builds: run `npm run build`");
} else {
  rmSync("dist", { recursive: true, force: true });
  mkdirSync("dist/assets", { recursive: true });
  for (const [name, bytes] of built) writeFileSync(`dist/${name}.br`, brotliCompressSync(bytes));
}

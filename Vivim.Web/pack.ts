// Compresses Vite's output into dist/, which the gateway serves. With --check it only compares the two.
import { existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parseArgs } from "node:util";
import { brotliCompressSync, brotliDecompressSync } from "node:zlib";

const BUILT = join(import.meta.dirname, "../artifacts/web");
const DIST = join(import.meta.dirname, "dist");

const builtNames = globSync("**/*.*", { cwd: BUILT });

// Another version of Brotli may compress differently, so this compares the uncompressed bytes.
function isCurrent(name: string): boolean {
  const packed = join(DIST, `${name}.br`);
  return existsSync(packed) && brotliDecompressSync(readFileSync(packed)).equals(readFileSync(join(BUILT, name)));
}

const outdated = builtNames.filter((name) => !isCurrent(name));
const expected = new Set(builtNames.map((name) => `${name}.br`));
const obsolete = globSync("**/*.*", { cwd: DIST }).filter((name) => !expected.has(name));

function check(): void {
  const differences = [...outdated, ...obsolete];
  if (differences.length > 0) {
    console.error(`dist/ is not what the source builds. Run \`npm run build\`.\n${differences.join("\n")}`);
    process.exitCode = 1;
  }
}

function pack(): void {
  for (const name of obsolete) {
    rmSync(join(DIST, name));
  }
  for (const name of outdated) {
    const packed = join(DIST, `${name}.br`);
    mkdirSync(dirname(packed), { recursive: true });
    writeFileSync(packed, brotliCompressSync(readFileSync(join(BUILT, name))));
  }
}

if (parseArgs({ options: { check: { type: "boolean" } } }).values.check) {
  check();
} else {
  pack();
}

// Runs `buf generate`, unless src/gen/ already comes from these protos, options and packages.
import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import { existsSync, globSync, readFileSync, rmSync, writeFileSync } from "node:fs";

const STAMP = "src/gen/inputs.sha256";

// npm's hidden lock file lists what is installed, which may lag behind package-lock.json.
const inputs = ["buf.gen.yaml", "node_modules/.package-lock.json", ...globSync("../Vivim.Protocol/protos/**/*.proto")];
const digests = inputs
  .sort()
  .map((path) => `${hash("sha256", readFileSync(path))}  ${path}\n`)
  .join("");

if (!existsSync(STAMP) || readFileSync(STAMP, "utf8") !== digests) {
  rmSync("src/gen", { recursive: true, force: true });
  execFileSync("buf", ["generate"], { stdio: "inherit" });
  writeFileSync(STAMP, digests);
}

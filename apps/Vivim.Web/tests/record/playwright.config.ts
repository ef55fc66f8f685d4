// `npm run record -- VERSION` runs a release's own programs, and replaces its recordings in
// Vivim.Tests/fixtures/releases/VERSION.
import { readdirSync } from "node:fs";
import { defineConfig } from "@playwright/test";
import config from "../../playwright.config.ts";
import { BUILT_RELEASES } from "../e2e/support/node.ts";

export default defineConfig({
  ...config,
  testDir: ".",
  testMatch: "*.record.ts",
  outputDir: "../../../../artifacts/tests/record",
  reporter: "list",
  projects: readdirSync(BUILT_RELEASES).map((name) => ({ name })),
});

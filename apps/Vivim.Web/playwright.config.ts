import { existsSync } from "node:fs";
import { defineConfig } from "@playwright/test";

// The full browser builds a window with its toolbars for each context, even when it is headless.
const HEADLESS_SHELL = "/usr/bin/chromium-headless-shell";

export default defineConfig({
  testDir: "tests/e2e",
  outputDir: "../../artifacts/tests/web",
  reporter: [["list"], ["./tests/support/e2e-reporter.ts"]],
  workers: 1,
  forbidOnly: Boolean(process.env.CI),
  retries: 0,
  // These limits only bound a failure, so they leave room for a loaded machine.
  timeout: 300_000,
  expect: { timeout: 30_000 },
  use: {
    actionTimeout: 30_000,
    locale: "en-US",
    // Axe would otherwise measure contrast in the middle of a fade.
    contextOptions: { reducedMotion: "reduce" },
    // Each context would download the whole app, and no route sees what a worker serves. The tests of the worker allow it.
    serviceWorkers: "block",
    screenshot: "only-on-failure",
    launchOptions: {
      executablePath: process.env.VIVIM_CHROMIUM ?? (existsSync(HEADLESS_SHELL) ? HEADLESS_SHELL : "/usr/bin/chromium"),
      // insecure.test reaches the test's node without being a secure context. No other name resolves.
      args: [
        "--no-proxy-server",
        "--host-resolver-rules=MAP insecure.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
      ],
    },
  },
});

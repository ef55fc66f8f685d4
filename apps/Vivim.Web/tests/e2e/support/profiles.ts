// Browsers whose storage outlasts them, in a node's folder.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { chromium, type Page } from "@playwright/test";
import { recordViolations, test as base } from "../fixtures.ts";
import type { TestNode } from "./node.ts";

/** Storage belongs to an origin, so a profile has this one whatever its node's port is. */
const ORIGIN = "http://localhost";

/** Chromium's folders for what a site stores. The rest of a profile is caches and settings. */
const STORAGE = ["IndexedDB", "Local Storage", "WebStorage"];

/** Adds `openProfile`, which opens a blank page in a profile of a running node. It closes with the node. */
export const test = base.extend<{ openProfile: (node: TestNode, name: string) => Promise<Page> }>({
  // These tests bring their own nodes.
  baseURL: ORIGIN,
  openProfile: async ({ violations }, use) => {
    await use(async (node, name) => {
      const rules = `MAP localhost ${new URL(node.url).host}, MAP * ~NOTFOUND`;
      const args = ["--no-proxy-server", `--host-resolver-rules=${rules}`];
      const context = await chromium.launchPersistentContext(join(node.folder, name), { baseURL: ORIGIN, args });
      node.tenants.defer(() => context.close());
      await recordViolations(context, ORIGIN, violations);
      return context.newPage();
    });
  },
});

/** Lists the paths in a node's folder at which a profile has stored something. */
export function listStorage(node: TestNode, name: string): string[] {
  return STORAGE.map((part) => join(name, "Default", part)).filter((path) => existsSync(join(node.folder, path)));
}

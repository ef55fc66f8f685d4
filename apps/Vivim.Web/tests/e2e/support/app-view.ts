// Opens a UI resource as a chat client would.
import { join } from "node:path";
import type { AppBridge } from "@modelcontextprotocol/ext-apps/app-bridge";
import type { FrameLocator, JSHandle, Page } from "@playwright/test";
import { build, type Rolldown } from "vite";
import type { ToolResult } from "./mcp.ts";

declare const appHost: typeof import("./app-host.ts");

/** The frame inherits this policy, so a view that reaches for the network is a violation. */
const POLICY = "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'";

/** A mounted view, and the host's end of its connection. */
export type AppView = { frame: FrameLocator; bridge: JSHandle<AppBridge>; show: (result: ToolResult) => Promise<void> };

let hostScript: Promise<string> | undefined;

/** Turns the page into a host that shows this HTML. */
export async function openAppView(page: Page, html: string): Promise<AppView> {
  await page.route("**/app-host", (route) =>
    route.fulfill({
      contentType: "text/html",
      headers: { "content-security-policy": POLICY },
      body: "<!doctype html>",
    }),
  );
  await page.goto("/app-host");
  hostScript ??= bundleHost();
  await page.addScriptTag({ content: await hostScript });
  const bridge = await page.evaluateHandle((html) => appHost.mount(html), html);
  return {
    frame: page.frameLocator("iframe"),
    bridge,
    show: (result) => bridge.evaluate((bridge, result) => bridge.sendToolResult(result), result),
  };
}

async function bundleHost(): Promise<string> {
  const [{ output }] = (await build({
    configFile: false,
    logLevel: "error",
    build: {
      write: false,
      minify: false,
      lib: { entry: join(import.meta.dirname, "app-host.ts"), name: "appHost", formats: ["iife"] },
    },
  })) as [Rolldown.RolldownOutput];
  // Zod would otherwise probe for `new Function`, which the policy reports.
  return `globalThis.__zod_globalConfig = { jitless: true };\n${output[0].code}`;
}

// Runs js-libp2p in a page.
import { once } from "node:events";
import { existsSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import type { BrowserContextOptions, Page } from "@playwright/test";
import { build, type Plugin, type Rolldown } from "vite";

/** The peer ids of both ends of a connection. */
export type Link = { ownId: string; remoteId: string };

type OpenBrowser = (options: BrowserContextOptions) => Promise<Page>;

declare const libp2pPeer: { dialAndPing: (address: string) => Promise<Link> };

const ENTRY = join(import.meta.dirname, "libp2p-peer.mjs");
const INTEROP = join(import.meta.dirname, "../../../../../Vivim.Tests/scripts/interop");

const resolveFromInterop: Plugin = {
  name: "resolve-from-interop",
  enforce: "pre",
  resolveId(source, importer) {
    return importer === ENTRY ? this.resolve(source, join(INTEROP, "package.json")) : null;
  },
};

/** Opens a page of another origin, whose peer dials and pings this multiaddr. It stays connected until it closes. */
export async function dialAndPing(openBrowser: OpenBrowser, address: string): Promise<Link> {
  // Chromium lets a page reach loopback only if it has come from there, so a mocked response would not do.
  const server = createServer((_, response) => response.setHeader("content-type", "text/html").end("<!doctype html>"));
  await once(server.listen(0, "127.0.0.1"), "listening");
  try {
    const page = await openBrowser({ baseURL: `http://127.0.0.1:${(server.address() as AddressInfo).port}` });
    await page.goto("/");
    await page.addScriptTag({ content: await bundlePeer() });
    return await page.evaluate((address) => libp2pPeer.dialAndPing(address), address);
  } finally {
    server.close();
  }
}

async function bundlePeer(): Promise<string> {
  if (!existsSync(join(INTEROP, "node_modules/@libp2p/websockets"))) {
    throw new Error("js-libp2p is missing. Run Vivim.Tests/scripts/interop/install.sh.");
  }
  const [{ output }] = (await build({
    configFile: false,
    logLevel: "error",
    plugins: [resolveFromInterop],
    build: { write: false, minify: false, lib: { entry: ENTRY, name: "libp2pPeer", formats: ["iife"] } },
  })) as [Rolldown.RolldownOutput];
  return output[0].code;
}

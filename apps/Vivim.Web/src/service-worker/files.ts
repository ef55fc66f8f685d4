// The app's files, in one cache for each version. Workbox's precache would delete the files that an open tab of the
// previous version has yet to load.
import { sha256, toHex, utf8 } from "@vivim/client/internal/protocol/encoding.ts";
import { findEntry, getVersionLock } from "../install/version.ts";
import { worker } from "./scope.ts";

/** A built file. Only one without a hash in its name has a revision. */
export type ManifestEntry = { url: string; revision: string | null };

const PREFIX = "app/";
const INDEX = "/index.html";

/** The first segments of the app's views, as in Vivim.Gateway/Callers/WebRoutes.cs. Any other page is the node's. */
const VIEW =
  /^\/($|(public|search|notifications|friends|join|sign-in|outbox|settings|profile|post|tag|operate|chat|govern|bookmarks|connect)(\/|$))/;

let ownName: string | undefined;

/** Returns the cached file that would answer a request, or undefined if only the node can. */
export function getCachedPath({ method, mode, url }: Request): string | undefined {
  const { origin, pathname } = new URL(url);
  if (method !== "GET" || origin !== location.origin) return undefined;
  if (mode === "navigate") return VIEW.test(pathname) && !pathname.endsWith(".atom") ? INDEX : undefined;
  return /^\/(assets\/|icons\/|icon\.svg$|index\.html$)/.test(pathname) ? pathname : undefined;
}

/** Finds a file in this version, or an asset in an earlier one. */
export async function findFile(files: ManifestEntry[], path: string): Promise<Response | undefined> {
  const cacheName = path.startsWith("/assets/") ? undefined : getCacheName(files);
  // The node can still answer if the browser's storage fails.
  return caches.match(path, { cacheName, ignoreVary: true }).catch(() => undefined);
}

/** Downloads a version. If that fails, the previous one stays in use, and the next attempt goes on from here. */
export async function storeVersion(files: ManifestEntry[]): Promise<void> {
  const cache = await caches.open(getCacheName(files));
  const paths = files.map(({ url }) => `/${url}`);
  // One at a time, since the open page shares six connections with it.
  for (const path of paths.filter((one) => one !== INDEX)) {
    const known = path.startsWith("/assets/") ? await findFile(files, path) : undefined;
    await cache.put(path, known ?? (await download(path)));
  }
  const index = await download("/");
  // During an upgrade, a cluster's nodes serve different versions.
  if (!paths.includes(findEntry(await index.clone().text()) ?? "")) throw new Error("The page is of another version.");
  await cache.put(INDEX, index);
}

/** Deletes the other versions that no tab runs. */
export async function deleteUnusedVersions(files: ManifestEntry[]): Promise<void> {
  if (worker.registration.installing || worker.registration.waiting) return;
  const { held = [] } = await navigator.locks.query();
  for (const cacheName of await caches.keys()) {
    if (!cacheName.startsWith(PREFIX) || cacheName === getCacheName(files)) continue;
    const index = await caches.match(INDEX, { cacheName, ignoreVary: true });
    const lock = getVersionLock(findEntry((await index?.text()) ?? "") ?? "");
    if (!held.some(({ name }) => name === lock)) await caches.delete(cacheName);
  }
}

function getCacheName(files: ManifestEntry[]): string {
  ownName ??= PREFIX + toHex(sha256(utf8(JSON.stringify(files))));
  return ownName;
}

async function download(path: string): Promise<Response> {
  const response = await fetch(path, { redirect: "error", priority: "low" });
  if (!response.ok) throw new Error(`The node answers ${response.status} for ${path}.`);
  return response;
}

// Registers the service worker, which keeps the app's files for offline use, and learns of newer versions.
import { getViewer } from "../device/device.ts";
import { createStore } from "../device/store.ts";
import { subscribe } from "../device/tabs.ts";
import { findEntry, getVersionLock } from "./version.ts";

const WORKER = "/service-worker.js";

/** Whether a reload would bring another version than this tab runs. */
export const isOutdated = createStore(false);

/** Keeps the app in this browser, if somebody is signed in or once was. */
export async function keepAppCached(): Promise<void> {
  if (!("serviceWorker" in navigator) || import.meta.env.DEV) return;
  const entry = document.querySelector("script[type=module]")?.getAttribute("src") ?? "";
  void navigator.locks.request(getVersionLock(entry), { mode: "shared" }, () => new Promise(() => undefined));
  if (!getViewer() && !navigator.serviceWorker.controller) return;

  navigator.serviceWorker.addEventListener("controllerchange", () => void compareVersion(entry).catch(console.warn));
  const check = () => void checkForUpdate().catch(console.warn);
  // An upgrade restarts the node, and so the stream. An installed app may go without a page load for weeks.
  subscribe("streamOpened", check);
  document.addEventListener("visibilitychange", () => document.hidden || check());
  await compareVersion(entry);
  await checkForUpdate();
}

async function compareVersion(entry: string): Promise<void> {
  if (!navigator.serviceWorker.controller) return;
  const current = findEntry(await (await fetch("/index.html")).text());
  isOutdated.set(current !== undefined && current !== entry);
}

async function checkForUpdate(): Promise<void> {
  const registration = await navigator.serviceWorker.getRegistration();
  if (!registration) return void (await navigator.serviceWorker.register(WORKER));
  try {
    await registration.update();
  } catch {
    // Something else runs at this address now, which the kept app would hide for good.
    const answer = await fetch(WORKER, { cache: "no-store" }).catch(() => undefined);
    const isReplaced =
      answer?.status === 404 || (answer?.ok && !answer.headers.get("content-type")?.includes("script"));
    if (isReplaced && (await registration.unregister())) isOutdated.set(true);
  }
}

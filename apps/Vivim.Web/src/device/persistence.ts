// Whether the browser has promised not to evict this site's storage.
import { createStore } from "./store.ts";

/** Undefined until the browser has answered. */
export const isPersistent = createStore<boolean | undefined>(undefined);

/** Asks for the promise, and returns whether it is given. Firefox asks the user, and the others decide by themselves. */
export function requestPersistence(): Promise<boolean> {
  return ask("persist");
}

/** Reads the promise, and asks again once the app is installed, which earns it. */
export function watchPersistence(): void {
  const isInstalled = matchMedia("(display-mode: standalone)").matches;
  void ask(isInstalled ? "persist" : "persisted");
  addEventListener("appinstalled", () => void requestPersistence());
}

async function ask(question: "persist" | "persisted"): Promise<boolean> {
  // Some builds of WebKit have no StorageManager.
  const isGranted = await (navigator.storage?.[question]?.().catch(() => false) ?? false);
  isPersistent.set(isGranted);
  return isGranted;
}

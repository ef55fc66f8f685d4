// The browser's offer to install the app. Only Chromium makes one, and only once for each page load.
import { createStore } from "../device/store.ts";

/** Opens the browser's own dialog. Undefined without an offer. */
export const installOffer = createStore<(() => Promise<unknown>) | undefined>(undefined);

/** Whether this window is the installed app. */
export const isInstalled = (): boolean => matchMedia("(display-mode: standalone)").matches;

/** Whether this is an iPhone or an iPad, where only an installed app gets notifications, and has a storage of its own. */
export const isAppleMobile = (): boolean => "standalone" in navigator && navigator.maxTouchPoints > 0;

/** Keeps the offer for a button. It must run before the offer comes. */
export function watchInstallOffer(): void {
  addEventListener("beforeinstallprompt", (event) => {
    installOffer.set(() => {
      installOffer.set(undefined);
      return (event as Event & { prompt: () => Promise<unknown> }).prompt();
    });
  });
  addEventListener("appinstalled", () => installOffer.set(undefined));
}

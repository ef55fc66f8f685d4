// What the first feed knows of pushes, whose code loads apart from it.
import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { createStore } from "../device/store.ts";

/** `problem` says why the user gets no notifications although they have asked for them. */
export type PushStatus = { state: "unsupported" | "blocked" | "off" | "on"; problem?: string };

/** Whether this browser gets notifications. Undefined until that is known. */
export const pushStatus = createStore<PushStatus | undefined>(undefined);

/** The number on the app's icon, from which the service worker counts on while the app is closed. */
export const appBadge = createStore(0);

/** Ends this browser's notifications, before it signs out. A failure must not keep the user signed in. */
export async function endWebPush(): Promise<void> {
  await import("./control.ts").then(({ turnOff }) => turnOff()).catch(console.warn);
}

/** Renews this browser's subscription, and follows the service worker. */
export async function startWebPush(): Promise<void> {
  (await import("./background.ts").catch(throwLoadError)).watchPushes();
}

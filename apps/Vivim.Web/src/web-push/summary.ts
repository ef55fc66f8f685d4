// What the first feed knows of pushes, whose code loads apart from it.
import { createStore } from "../device/store.ts";

/** `problem` says why the user gets no notifications although they have asked for them. */
export type PushStatus = { state: "unsupported" | "blocked" | "off" | "on"; problem?: string };

/** Whether this browser gets notifications. Undefined until that is known. */
export const pushStatus = createStore<PushStatus | undefined>(undefined);

/** The number on the app's icon, from which the service worker counts on while the app is closed. */
export const appBadge = createStore(0);

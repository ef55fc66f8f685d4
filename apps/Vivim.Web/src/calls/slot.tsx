// All that the feed knows of calls. Their code loads apart from it.
import type { ReactNode } from "react";
import { createStore, useStore } from "../device/store.ts";

/** The views of calls, once they have loaded. */
export const callViews = createStore<ReactNode>(null);

/** Stands outside the routes, so that a call goes on while the user moves through the app. */
export function CallSlot(): ReactNode {
  return useStore(callViews);
}

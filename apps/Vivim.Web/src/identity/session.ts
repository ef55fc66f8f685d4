import { useSyncExternalStore } from "react";
import type { Session } from "../device/database.ts";
import { device } from "../device/device.ts";
import { subscribe } from "../device/tabs.ts";

const subscribeToSession = (listener: () => void) => subscribe("sessionBegun", listener);

/** Returns the stored session, and renders again when one begins. */
export function useSession(): Session | undefined {
  return useSyncExternalStore(subscribeToSession, () => device.session);
}

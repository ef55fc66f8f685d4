// Stands in for device.ts, which needs IndexedDB. That holds only for what is imported dynamically after this module.
import { registerHooks } from "node:module";
import type { Session } from "../../src/device/database.ts";

registerHooks({
  resolve(specifier, context, nextResolve) {
    const resolved = nextResolve(specifier, context);
    return resolved.url.endsWith("/src/device/device.ts") ? { ...resolved, url: import.meta.url } : resolved;
  },
});

// The channel between tabs would keep the process alive.
Object.assign(globalThis, {
  BroadcastChannel: class {
    postMessage(): void {}
  },
});

// Node.js 22 has no Web Locks, and a test is the only tab.
Object.defineProperty(navigator, "locks", { value: { request: (_: string, work: () => unknown) => work() } });

/** A test sets the session to the person whose key is to sign. */
export const device: { genesis: { chainId: string }; session?: Session } = { genesis: { chainId: "vivim-test" } };

/** Returns the session that the test has set. */
export function requireSession(): Session {
  if (!device.session) throw new Error("The test has set no session.");
  return device.session;
}

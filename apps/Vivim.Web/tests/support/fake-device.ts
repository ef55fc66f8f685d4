// Stands in for both device.ts, which need a page. That holds only for what is imported dynamically after this module.
import { registerHooks } from "node:module";
import { device } from "../../../../libraries/typescript/tests/support/device.ts";

registerHooks({
  resolve(specifier, context, nextResolve) {
    const resolved = nextResolve(specifier, context);
    const isDevice = /Vivim\.Web\/src\/(device|messages)\/device\.ts$/.test(resolved.url);
    return isDevice ? { ...resolved, url: import.meta.url } : resolved;
  },
});

// The channel between tabs would keep the process alive.
Object.assign(globalThis, {
  BroadcastChannel: class {
    postMessage(): void {}
  },
});

export { device };
export const requireSession = () => device;
export const getMessageDevice = () => device;

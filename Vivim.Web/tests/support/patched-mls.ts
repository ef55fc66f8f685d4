// Makes Node.js load ts-mls as the bundle has it. That holds only for what is imported dynamically after this module.
import { registerHooks } from "node:module";
import { patchSource } from "../../patch-ts-mls.ts";

registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context);
    const source = loaded.source && patchSource(loaded.source.toString(), url);
    return source ? { ...loaded, source } : loaded;
  },
});

/** The web app's MLS. */
export const mls = await import("../../src/messages/crypto/mls.ts");

/** The library beneath it, which also makes what the web app never would. */
export const tsMls = await import("ts-mls");

// Makes Node.js load ts-mls as the bundle has it. `npm test` imports it before each test file.
import { registerHooks } from "node:module";
import { patchSource } from "../../patch-ts-mls.ts";

registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context);
    const source = loaded.source && patchSource(loaded.source.toString(), url);
    return source ? { ...loaded, source } : loaded;
  },
});

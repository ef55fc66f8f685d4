import tailwindcss from "@tailwindcss/vite";
import { defineConfig, type Plugin } from "vite";

/** Tells the service worker which files make up the page. A changed list also makes browsers install the worker anew. */
const listAssets: Plugin = {
  name: "list-assets",
  enforce: "post",
  generateBundle(_, bundle) {
    const assets = Object.keys(bundle).filter((name) => name.startsWith("assets/")).map((name) => `/${name}`);
    const worker = bundle["offline.js"];
    if (worker?.type === "chunk") worker.code = worker.code.replaceAll("BUILT_ASSETS", JSON.stringify(assets.sort()));
  },
};

export default defineConfig({
  plugins: [tailwindcss(), listAssets],
  worker: { format: "es" },
  logLevel: "warn",
  build: {
    outDir: "../artifacts/web",
    emptyOutDir: true,
    assetsInlineLimit: 0,
    cssCodeSplit: false,
    license: { fileName: "licenses.txt" },
    modulePreload: { polyfill: false },
    rolldownOptions: {
      input: { index: "index.html", offline: "src/offline.ts" },
      // Libraries mark their modules for React's server components, which this page has no use for.
      onwarn: (warning, warn) => warning.code === "MODULE_LEVEL_DIRECTIVE" || warn(warning),
      output: {
        // A service worker governs only the folder that it comes from.
        entryFileNames: ({ name }) => (name === "offline" ? "offline.js" : "assets/[name]-[hash].js"),
        // The libraries change seldom, so they have a file that browsers and git can keep.
        codeSplitting: { groups: [{ name: "libraries", test: /node_modules/, tags: ["$initial"] }] },
      },
    },
  },
});

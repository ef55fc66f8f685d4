import tailwindcss from "@tailwindcss/vite";
import react from "@vitejs/plugin-react";
import { defineConfig } from "vite";
import { VitePWA } from "vite-plugin-pwa";
import { patchTsMls } from "../../libraries/typescript/patch-ts-mls.ts";
import manifest from "./package.json" with { type: "json" };

// Git looks for a file's earlier version by the end of its path, so the hash comes first.
const FILE_NAME = "assets/[hash]-[name]";

const installable = VitePWA({
  strategies: "injectManifest",
  srcDir: "src/service-worker",
  filename: "service-worker.ts",
  // The app registers it once somebody signs in, so that a visitor downloads only what they read.
  injectRegister: false,
  includeManifestIcons: false,
  injectManifest: { rollupFormat: "iife", globPatterns: ["**/*.{html,js,css,svg,png}"] },
  manifest: {
    id: "/",
    name: "VIVIM",
    short_name: "VIVIM",
    description: "A social network where you hold the key.",
    start_url: "/?launch",
    display: "standalone",
    theme_color: "#0f766e",
    background_color: "#ffffff",
    icons: [
      { src: "/icons/icon-192.png", sizes: "192x192", type: "image/png" },
      { src: "/icons/icon-512.png", sizes: "512x512", type: "image/png" },
      { src: "/icons/maskable.png", sizes: "512x512", type: "image/png", purpose: "maskable" },
    ],
    shortcuts: [{ name: "Chat", url: "/chat" }],
  },
});

export default defineConfig({
  plugins: [react(), tailwindcss(), patchTsMls(), installable],
  // The client library has its own node_modules, and the app must not load a package twice.
  resolve: { dedupe: [...Object.keys(manifest.dependencies), "@noble/hashes"] },
  optimizeDeps: { exclude: ["ts-mls"] },
  worker: { format: "es" },
  server: {
    host: "127.0.0.1",
    fs: { allow: [".", "../../libraries/typescript"] },
    proxy: {
      "^/(vivim\\.v1\\.|v1/|events/|status)": {
        target: process.env.VIVIM_NODE_URL ?? "http://127.0.0.1:8080",
        // The node refuses a call whose Origin differs from its Host.
        changeOrigin: false,
      },
    },
  },
  build: {
    emptyOutDir: true,
    // The content security policy allows no data: URLs.
    assetsInlineLimit: 0,
    cssCodeSplit: false,
    // In uncompressed kB. The libraries share one file, and the chat loads as one.
    chunkSizeWarningLimit: 750,
    license: { fileName: "licenses.txt" },
    modulePreload: { polyfill: false },
    reportCompressedSize: false,
    rolldownOptions: {
      output: {
        entryFileNames: `${FILE_NAME}.js`,
        chunkFileNames: `${FILE_NAME}.js`,
        assetFileNames: `${FILE_NAME}[extname]`,
        // The default alphabet could start a name with a dash.
        hashCharacters: "base36",
        // Libraries change less often than the app, so their own file stays cached across releases.
        codeSplitting: {
          groups: [
            { name: "libraries", test: /node_modules/, tags: ["$initial"] },
            { name: "app", tags: ["$initial"] },
          ],
        },
      },
    },
  },
});

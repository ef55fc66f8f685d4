// The service worker: it serves the app's files offline, and shows pushes. It never sees a call of the node.
import { deleteUnusedVersions, findFile, getCachedPath, type ManifestEntry, storeVersion } from "./files.ts";
import { openNotification, showPush } from "./notifications.ts";
import { renewSubscription } from "./renewal.ts";
import { worker } from "./scope.ts";

// The build puts the list of its files in the place of this very expression.
const files = (self as unknown as { __WB_MANIFEST: ManifestEntry[] }).__WB_MANIFEST;

// It need not wait for the open tabs to close, since it keeps their files too.
worker.addEventListener("install", (event) => event.waitUntil(storeVersion(files).then(() => worker.skipWaiting())));

worker.addEventListener("activate", (event) => event.waitUntil(worker.clients.claim()));

worker.addEventListener("fetch", (event) => {
  const { request } = event;
  const path = getCachedPath(request);
  if (!path) return;
  event.respondWith(findFile(files, path).then((found) => found ?? fetch(request)));
  if (request.mode === "navigate") event.waitUntil(deleteUnusedVersions(files));
});

worker.addEventListener("push", (event) => event.waitUntil(showPush(event.data?.text() ?? "")));

worker.addEventListener("notificationclick", (event) => event.waitUntil(openNotification(event.notification)));

worker.addEventListener("pushsubscriptionchange", (event) => event.waitUntil(renewSubscription()));

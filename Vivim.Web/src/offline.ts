// The service worker. It keeps the page's own files, so that the page opens without a network. It touches no call.
declare const BUILT_ASSETS: string[];

type WorkerEvent = { request: Request; waitUntil(work: Promise<unknown>): void; respondWith(answer: Promise<Response>): void };

const FILES = ["/", "/icon.svg", ...BUILT_ASSETS];
const CACHE = FILES.join();

const on = (type: string, handle: (event: WorkerEvent) => void) => addEventListener(type, handle as unknown as EventListener);

on("install", (event) => event.waitUntil(caches.open(CACHE).then((cache) => cache.addAll(FILES))));

on("activate", (event) =>
  event.waitUntil(caches.keys().then((names) => Promise.all(names.map((name) => name === CACHE || caches.delete(name))))),
);

on("fetch", (event) => {
  const { pathname } = new URL(event.request.url);
  if (FILES.includes(pathname)) event.respondWith(answer(pathname));
});

/**
 * An asset never changes under its name. The page itself comes from the node if it can, so that an upgrade shows at once.
 * The worker makes a request of its own: passed on, a link from another site would look to the node like an embedding.
 */
async function answer(path: string): Promise<Response> {
  const kept = await caches.match(path, { ignoreVary: true });
  if (!kept) return fetch(path);
  return path === "/" ? fetch(path).then((fresh) => (fresh.ok ? fresh : kept), () => kept) : kept;
}

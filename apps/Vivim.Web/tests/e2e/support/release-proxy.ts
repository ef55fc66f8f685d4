// Stands before a node, and plays its upgrade to a release in which every built file has another name.
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { createServer, type IncomingMessage, request as forward, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { extname, join } from "node:path";

const DIST = join(import.meta.dirname, "../../../dist");
const ASSETS = new RegExp(readdirSync(join(DIST, "assets")).join("|"), "g");
const TYPES: Record<string, string> = { ".js": "text/javascript", ".css": "text/css", ".html": "text/html" };

/** Serves the app of this build, of the next release, or something else altogether. */
export class ReleaseProxy {
  serves: "this" | "next" | "other" = "this";
  readonly #node: string;
  readonly #server = createServer((request, response) => this.#answer(request, response));

  constructor(nodeUrl: string) {
    this.#node = nodeUrl;
  }

  /** Returns the origin. */
  async start(): Promise<string> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Changes what it serves, and breaks the streams as a restart does. */
  restart(serves: ReleaseProxy["serves"]): void {
    this.serves = serves;
    this.#server.closeAllConnections();
  }

  [Symbol.dispose](): void {
    this.#server.closeAllConnections();
    this.#server.close();
  }

  #answer(request: IncomingMessage, response: ServerResponse): void {
    const { url = "", method, headers } = request;
    if (this.serves === "other") return void response.writeHead(url === "/" ? 200 : 404).end("Another program");
    if (this.serves === "next" && /^\/($|assets\/|service-worker)/.test(url)) return serveNext(url, response);
    const upstream = forward(this.#node + url, { method, headers }, (answer) => {
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
    });
    upstream.on("error", () => response.destroy());
    response.on("close", () => upstream.destroy());
    request.pipe(upstream);
  }
}

function serveNext(url: string, response: ServerResponse): void {
  if (url.startsWith("/assets/") && !url.startsWith("/assets/next")) return void response.writeHead(404).end();
  const file = url === "/" ? "index.html" : url.replace("/assets/next", "/assets/");
  const text = readFileSync(join(DIST, file), "utf8").replace(ASSETS, "next$&");
  response.writeHead(200, { "content-type": TYPES[extname(file)] }).end(text);
}

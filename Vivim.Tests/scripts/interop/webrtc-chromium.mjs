// Chromium as a peer for the tests of the WebRTC transport. It ends with its standard input, and the browser with it.
// Each line in is {id, command, arguments}. Each line out is {id, result} or {id, error}. Commands may overlap.
// The page (webrtc-page.mjs) does all WebRTC. This script lends it TCP: each channel's bytes come by a WebSocket.
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync } from "node:fs";
import { createServer as createHttpServer } from "node:http";
import { connect, createServer as createTcpServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { createWebSocketStream, WebSocketServer } from "ws";

const script = readFileSync(new URL("webrtc-page.mjs", import.meta.url), "utf8");
const cors = { "Access-Control-Allow-Origin": "*", "Access-Control-Allow-Headers": "Content-Type" };
// By the path of a WebSocket that the page may open: what gives the TCP connection for it.
const ends = new Map();
const calls = new Map();

async function listen(server, host) {
  await once(server.listen(0, host), "listening");
  return server.address().port;
}

function startChromium(url) {
  const profile = mkdtempSync(join(tmpdir(), "vivim-chromium-"));
  const flags = [
    "--headless",
    // Chromium ends when this pipe closes, which even SIGKILL does.
    "--remote-debugging-pipe",
    `--user-data-dir=${profile}`,
    "--no-first-run",
    "--no-proxy-server",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-dev-shm-usage",
    "--disable-gpu",
    ...process.getuid() === 0 ? ["--no-sandbox"] : [],
  ];
  // The shell outlives this script, to remove the profile.
  const wrapper = ["-c", '"$@"; status=$?; rm -rf "$0"; exit $status', profile];
  const browser = spawn("sh", [...wrapper, process.env.VIVIM_CHROMIUM ?? "chromium", ...flags, url], {
    stdio: ["ignore", "ignore", "pipe", "pipe", "pipe"],
    env: { ...process.env, TMPDIR: profile },
  });
  let lastOutput = "";
  browser.stderr.on("data", output => lastOutput = (lastOutput + output).slice(-4000));
  browser.on("exit", status => quit(`Chromium has ended with status ${status}:\n${lastOutput}`));
}

function quit(cause) {
  console.error(cause);
  process.exit(1);
}

function bridge(webSocket, socket) {
  const stream = createWebSocketStream(webSocket);
  stream.on("error", () => socket.destroySoon());
  socket.on("close", () => stream.end());
  socket.setNoDelay().pipe(stream).pipe(socket);
}

const logErrors = socket => socket.on("error", error => console.error(`a TCP connection has failed: ${error.message}`));

// Resolves to the WebSocket that takes the page's calls.
async function openPage() {
  const server = createHttpServer((_, response) => {
    response.writeHead(200, { "Content-Type": "text/html" }).end(`<script type="module">${script}</script>`);
  });
  const control = new Promise(resolve => new WebSocketServer({ server }).on("connection", (webSocket, { url }) => {
    if (url === "/control") resolve(webSocket);
    else if (ends.has(url)) bridge(webSocket, ends.get(url)());
    else webSocket.close();
  }));
  startChromium(`http://127.0.0.1:${await listen(server, "127.0.0.1")}/`);
  const deadline = setTimeout(() => quit("the page has not loaded in two minutes"), 120_000);
  const webSocket = await control;
  clearTimeout(deadline);
  webSocket.on("close", () => quit("the page has ended"));
  return webSocket.on("message", message => {
    const { id, log, ...outcome } = JSON.parse(message);
    if (log) console.error(log);
    else calls.get(id)(outcome);
  });
}

const page = openPage();

async function callPage(name, given) {
  const id = randomUUID();
  const outcome = new Promise(resolve => calls.set(id, resolve));
  (await page).send(JSON.stringify({ id, name, given }));
  const { result, error } = await outcome;
  calls.delete(id);
  if (error) throw new Error(error);
  return result;
}

const commands = {
  // Returns a TCP port. Each connection there gets a channel to `url`.
  async offer({ url, host }) {
    await page;
    return listen(createTcpServer(async socket => {
      const path = `/${randomUUID()}`;
      ends.set(path, () => socket);
      logErrors(socket).on("close", () => ends.delete(path));
      await callPage("offer", { url, path }).catch(error => {
        console.error(`an offer has failed: ${error.message}`);
        socket.destroy();
      });
    }), host);
  },

  // Returns an HTTP port. Each channel offered there gets a TCP connection to `target`.
  async answer({ host, target }) {
    const [, address, port] = target.match(/^\[?(.+?)]?:(\d+)$/);
    const path = `/${randomUUID()}`;
    ends.set(path, () => logErrors(connect(Number(port), address)));
    await page;
    return listen(createHttpServer(async (request, response) => {
      const reply = (status, type, body) => response.writeHead(status, { ...cors, "Content-Type": type }).end(body);
      if (request.method === "OPTIONS") return reply(200, "text/plain");
      try {
        if (!/^application\/sdp\b/.test(request.headers["content-type"])) throw new Error("it is not application/sdp");
        reply(201, "application/sdp", await callPage("answer", { sdp: await text(request), path }));
      } catch (error) {
        console.error(`an offer was refused: ${error.message}`);
        reply(400, "text/plain", error.message);
      }
    }), host);
  },

  stats: () => callPage("stats"),

  hangUp: () => callPage("hangUp"),
};

async function answer({ id, command, arguments: given }) {
  try {
    console.log(JSON.stringify({ id, result: await commands[command](given ?? {}) ?? null }));
  } catch (error) {
    console.log(JSON.stringify({ id, error: `${error.name}: ${error.message}` }));
  }
}

for await (const line of createInterface({ input: process.stdin })) answer(JSON.parse(line));
process.exit(0);

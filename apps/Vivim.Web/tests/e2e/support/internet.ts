// The namespaces of Vivim.Tests/scripts/nat.sh, with one or two nodes, coturn, and a Chromium in each of the two homes.
import { execFile, spawn, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { type Browser, type BrowserContextOptions, chromium, type Page, type TestInfo } from "@playwright/test";
import { recordViolations } from "../fixtures.ts";
import { type Site, TestNode } from "./node.ts";

/** `servers` is what the node names: coturn for STUN alone, also for TURN, or nothing. */
export type InternetOptions = {
  nat: "cone" | "symmetric";
  servers: "stun" | "turn" | "none";
  isRelayOnly?: boolean;
  /** Whether the second home uses another operator, whose node runs beside coturn. */
  hasTwoOperators?: boolean;
  /** Whether each browser has three of Chromium's own test cameras, in place of one with a tiny film. */
  hasSeveralCameras?: boolean;
};

/** A home behind a NAT. */
export type Home = 1 | 2;

/** What the microphones of a home hear, in Hz. Neither is a harmonic of the other. */
export const TONES: Record<Home, number> = { 1: 440, 2: 1_050 };

const NAT_SCRIPT = join(import.meta.dirname, "../../../../../Vivim.Tests/scripts/nat.sh");
const CHROMIUM = process.env.VIVIM_CHROMIUM ?? "/usr/bin/chromium";
const NODE_HOST = "11.0.0.1";
const TURN_HOST = "11.0.0.2";
const SERVERS = { none: "", stun: `stun:${TURN_HOST}:3478`, turn: `stun:${TURN_HOST}:3478,turn:${TURN_HOST}:3478` };
const SAMPLE_RATE = 48_000;

const run = promisify(execFile);

/** Says what this machine lacks for the namespaces, or returns undefined. */
export function findMissing(): string | undefined {
  const programs = ["turnserver", "ip", "iptables", "setpriv", "curl"];
  const missing = programs.find((program) => spawnSync("sh", ["-c", `command -v ${program}`]).status !== 0);
  if (missing) return `${missing} is not installed`;
  const canIsolate = process.getuid?.() === 0 && spawnSync("unshare", ["--net", "true"]).status === 0;
  return canIsolate ? undefined : "network namespaces need root";
}

/** One test's own network. No packet leaves it. */
export class Internet {
  readonly node: TestNode;
  /** Uncaught errors, policy violations and requests to other hosts. */
  readonly violations: string[] = [];
  readonly #name = `vivimcall${randomBytes(3).toString("hex")}`;
  readonly #secret = randomBytes(32).toString("hex");
  readonly #options: InternetOptions;
  readonly #browsers = new Map<Home, Promise<Browser>>();
  #peer: TestNode | undefined;
  #stopTurn: (() => Promise<unknown>) | undefined;
  #turnLog = "";

  constructor(options: InternetOptions) {
    this.#options = options;
    this.node = new TestNode(...this.#describeNode(NODE_HOST, "public1"));
  }

  async start(): Promise<void> {
    await run(NAT_SCRIPT, ["up", this.#name, this.#options.nat]);
    this.#startTurn();
    await this.node.start();
    if (!this.#options.hasTwoOperators) return;
    this.#peer = await this.node.createPeer(...this.#describeNode(TURN_HOST, "public2"));
    await this.#peer.start();
  }

  /** The node of a home's operator. */
  nodeOf(home: Home): TestNode {
    return (home === 2 && this.#peer) || this.node;
  }

  /** Opens a page that shares nothing with the others. It may use the microphone and the camera. */
  async openPage(home: Home, options?: BrowserContextOptions): Promise<Page> {
    const browser = this.#browsers.get(home) ?? this.#launch(home);
    this.#browsers.set(home, browser);
    const permissions = ["microphone", "camera"];
    const context = await (await browser).newContext({ baseURL: this.nodeOf(home).url, permissions, ...options });
    await recordViolations(context, this.nodeOf(home).url, this.violations);
    return context.newPage();
  }

  /** Makes a home's router drop all UDP. The node stays reachable. */
  async cutMedia(home: Home): Promise<void> {
    await this.#runIn(`router${home}`, "iptables -I FORWARD -p udp -j DROP");
  }

  /** Takes a home's device off its network. */
  async unplug(home: Home): Promise<void> {
    await this.#runIn(`home${home}`, "ip address flush dev lan");
  }

  /** Puts an unplugged device on another network: both its own address and its public one end in `number`. */
  async plugIn(home: Home, number: number): Promise<void> {
    await this.renumberRouter(home, number);
    await this.#runIn(`home${home}`, `ip address add 192.168.${home}.${number}/24 dev lan`);
    await this.#runIn(`home${home}`, `ip route add default via 192.168.${home}.1`);
  }

  /** Gives a home another public address, of which its device learns nothing. The NAT forgets its mappings. */
  async renumberRouter(home: Home, number: number): Promise<void> {
    await this.#runIn(`router${home}`, "ip address flush dev wan");
    await this.#runIn(`router${home}`, `ip address add 11.0.0.${number}/24 dev wan`);
  }

  /** Ends everything, and leaves the logs of a failed test. */
  async dispose(testInfo: TestInfo): Promise<void> {
    await Promise.allSettled([...this.#browsers.values()].map(async (browser) => (await browser).close()));
    await Promise.allSettled([this.#stopTurn?.(), this.node.dispose(), this.#peer?.dispose()]);
    await run(NAT_SCRIPT, ["down", this.#name]);
    if (testInfo.status === testInfo.expectedStatus) return;
    await writeFile(testInfo.outputPath("node.log"), this.node.log);
    if (this.#peer) await writeFile(testInfo.outputPath("peer.log"), this.#peer.log);
    await writeFile(testInfo.outputPath("coturn.log"), this.#turnLog);
  }

  #describeNode(host: string, namespace: string): [settings: string, site: Site] {
    const { servers, isRelayOnly = false, hasTwoOperators } = this.#options;
    const settings = [`insecure-bind = true, http.host = "${host}"`];
    if (hasTwoOperators) settings.push(`peers.listen = "/ip4/${host}/tcp/4001", peers.discovery.mdns = false`);
    const variables = {
      VIVIM_ICE_SERVERS: SERVERS[servers],
      VIVIM_ICE_SECRET: this.#secret,
      VIVIM_ICE_RELAY_ONLY: `${isRelayOnly}`,
    };
    return [settings.join(), { host, prefix: ["ip", ...this.#enter(namespace)], variables }];
  }

  #enter(host: string): string[] {
    return ["netns", "exec", `${this.#name}-${host}`];
  }

  async #runIn(host: string, command: string): Promise<void> {
    await run("ip", [...this.#enter(host), ...command.split(" ")]);
  }

  #startTurn(): void {
    const addresses = [`--listening-ip=${TURN_HOST}`, `--relay-ip=${TURN_HOST}`, "--no-tls", "--no-dtls", "--no-cli"];
    const access = ["--use-auth-secret", `--static-auth-secret=${this.#secret}`, "--realm=vivim.test"];
    // A send to a home's own address would fail for want of a route, and coturn then stops relaying for that client.
    access.push("--denied-peer-ip=192.168.0.0-192.168.255.255");
    const { folder } = this.node;
    const files = [`--userdb=${folder}/turn.db`, `--pidfile=${folder}/turn.pid`, "--log-file=stdout"];
    const child = spawn("ip", [...this.#enter("public2"), "turnserver", "-n", ...addresses, ...access, ...files]);
    const kill = () => child.kill("SIGKILL");
    const closed = once(child, "close").finally(() => process.off("exit", kill));
    process.once("exit", kill);
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (output) => (this.#turnLog += output));
    this.#stopTurn = () => (kill(), closed);
  }

  async #launch(home: Home): Promise<Browser> {
    const executablePath = join(this.node.folder, `chromium${home}.sh`);
    // As root, Chromium raises the priority of its media threads, which then starve the pages and the node.
    const prefix = ["ip", ...this.#enter(`home${home}`), "setpriv", "--bounding-set=-sys_nice"];
    const script = `#!/bin/sh\nexec ${prefix.join(" ")} '${CHROMIUM}' "$@"\n`;
    await writeFile(executablePath, script, { mode: 0o700 });
    const tone = join(this.node.folder, `tone${home}.wav`);
    await writeFile(tone, createBeeps(TONES[home]));
    const film = join(this.node.folder, `film${home}.y4m`);
    await writeFile(film, createFilm());
    const args = [
      "--no-proxy-server",
      "--disable-gpu",
      `--unsafely-treat-insecure-origin-as-secure=${this.nodeOf(home).url}`,
      ...(this.#options.hasSeveralCameras
        ? ["--use-fake-device-for-media-stream=device-count=3,fps=5"]
        : ["--use-fake-device-for-media-stream", `--use-file-for-fake-video-capture=${film}`]),
      `--use-file-for-fake-audio-capture=${tone}`,
    ];
    return chromium.launch({ executablePath, args });
  }
}

/** One second of moving stripes. It is tiny, because one machine encodes and decodes for all who are in a call. */
function createFilm(): Buffer {
  const [width, height, rate] = [128, 96, 4];
  const frames = Array.from({ length: rate }, (_, frame) => [
    Buffer.from("FRAME\n"),
    Uint8Array.from({ length: width * height }, (_, i) => (2 * i + 64 * frame) % 256),
    Buffer.alloc((width * height) / 2, 112),
  ]);
  return Buffer.concat([Buffer.from(`YUV4MPEG2 W${width} H${height} F${rate}:1 Ip A1:1 C420jpeg\n`), ...frames.flat()]);
}

/** One second of WAV, which Chromium repeats. It beeps, because noise suppression removes a steady tone. */
function createBeeps(frequency: number): Buffer {
  const samples = Int16Array.from({ length: SAMPLE_RATE }, (_, i) => {
    const envelope = Math.max(0, Math.sin((4 * Math.PI * i) / SAMPLE_RATE));
    return 16_000 * envelope * Math.sin((2 * Math.PI * frequency * i) / SAMPLE_RATE);
  });
  const header = Buffer.from("RIFF....WAVEfmt ....................data....");
  header.writeUInt32LE(36 + samples.byteLength, 4);
  header.writeUInt32LE(16, 16);
  // PCM, one channel, and then the rates and sizes of 16-bit samples.
  header.writeUInt16LE(1, 20);
  header.writeUInt16LE(1, 22);
  header.writeUInt32LE(SAMPLE_RATE, 24);
  header.writeUInt32LE(2 * SAMPLE_RATE, 28);
  header.writeUInt16LE(2, 32);
  header.writeUInt16LE(16, 34);
  header.writeUInt32LE(samples.byteLength, 40);
  return Buffer.concat([header, Buffer.from(samples.buffer)]);
}

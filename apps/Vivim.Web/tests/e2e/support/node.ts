import { type ChildProcess, execFile, spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { cpSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { promisify } from "node:util";
import { expect } from "@playwright/test";

const ROOT = join(import.meta.dirname, "../../../../..");
const CONFIGURATION = process.env.TEST_CONFIGURATION || "release";
const TIMEOUT_MS = 90_000;

const DEFAULT_SETTINGS = `genesis.block-interval = 250ms, names = "insecure.test"`;

/** No test's post makes its node call a site. Releases before 0.3.0 refuse this setting. */
const NO_LINK_CARDS = "feeds.link-cards = off";

/** The node reads every VIVIM_ variable as a setting. */
const environment = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("VIVIM_")));

/** A cluster needs several ports before it binds any. */
const takenPorts = new Set<number>();

/** The setting that `TestNode.backUp` needs. */
export const BACKUPS = "workers.backup.directory = backups";

type Backup = { height: number };

/** The assemblies of one build. */
export type Programs = { gateway: string; cli: string };

/** The build under test. */
export const CURRENT: Programs = {
  gateway: join(ROOT, "artifacts/bin/Vivim.Gateway", CONFIGURATION, "Vivim.Gateway.dll"),
  cli: join(ROOT, "artifacts/bin/Vivim.Cli", CONFIGURATION, "vivim.dll"),
};

/** The folder in which Vivim.Tests/scripts/release.sh puts each release, under its version. */
export const BUILT_RELEASES = join(ROOT, "artifacts/releases");

/** Where `Vivim.Tests/scripts/release.sh build` puts a release's programs. */
export function locateRelease(version: string): Programs {
  const folder = join(BUILT_RELEASES, version);
  return { gateway: join(folder, "Vivim.Gateway/Vivim.Gateway.dll"), cli: join(folder, "Vivim.Cli/vivim.dll") };
}

/** Where a node runs. `prefix` is the command that enters its network namespace. */
export type Site = { host: string; prefix: string[]; variables: Record<string, string> };

const LOOPBACK: Site = { host: "127.0.0.1", prefix: [], variables: {} };

/** A real node, by default on loopback, with its files in a temporary folder. */
export class TestNode {
  /** The working folder of the node and of the CLI. */
  readonly folder = mkdtempSync(join(tmpdir(), "vivim-web-"));
  /** What else writes to the folder, and so must end before the folder is deleted. */
  readonly tenants = new AsyncDisposableStack();
  /** What the node has printed since it last started. */
  log = "";
  /** What the node and the commands run. */
  readonly programs: Programs;
  readonly #site: Site;
  #httpPort = 0;
  #grpcUrl = "";
  #process: ChildProcess | undefined;

  /** `settings` is HOCON within `vivim { }`. */
  constructor(settings = "", site = LOOPBACK, programs = CURRENT) {
    this.#site = site;
    this.programs = programs;
    const defaults = programs === CURRENT ? `${DEFAULT_SETTINGS}, ${NO_LINK_CARDS}` : DEFAULT_SETTINGS;
    writeFileSync(join(this.folder, "node.conf"), `vivim {${defaults}\n${settings}\n}\n`);
  }

  /** The origin of the app. It stays the same across restarts. */
  get url(): string {
    return `http://${this.#site.host}:${this.#httpPort}`;
  }

  /** The address for the CLI. Each start chooses another. */
  get grpcUrl(): string {
    return this.#grpcUrl;
  }

  /** Creates a cluster's genesis, keys and tables. */
  async init(...args: string[]): Promise<void> {
    const command = this.#place("dotnet", this.programs.gateway, "init", "--config", "node.conf", ...args);
    await promisify(execFile)(...command, { cwd: this.folder, env: environment, timeout: TIMEOUT_MS });
  }

  /** Starts the node unless it is running, and waits until it is ready. */
  async start(): Promise<void> {
    if (this.#process) return;
    const { gateway } = this.programs;
    if (!existsSync(gateway)) throw new Error(`${gateway} is missing. Build it, or set TEST_CONFIGURATION.`);
    this.#httpPort ||= await findFreePort();
    const ports = ["--http-port", `${this.#httpPort}`, "--grpc-port", "0"];
    const child = spawn(...this.#place("dotnet", gateway, "--data", "data", "--config", "node.conf", ...ports), {
      cwd: this.folder,
      env: { ...environment, ...this.#site.variables },
    });
    const kill = () => child.kill("SIGKILL");
    process.once("exit", kill);
    this.#process = child;
    this.log = "";

    this.#grpcUrl = await new Promise<string>((resolve, reject) => {
      const record = (output: Buffer) => {
        this.log += output;
        const address = /gRPC +(http:\S+)\s/.exec(this.log)?.[1];
        if (address) resolve(address);
      };
      child.stdout.on("data", record);
      child.stderr.on("data", record);
      child.once("error", reject);
      child.once("close", (code) => {
        process.off("exit", kill);
        this.#process = undefined;
        reject(new Error(`The node exited with code ${code}:\n${this.log}`));
      });
    });
    await expect.poll(() => this.#isReady(), { timeout: TIMEOUT_MS, intervals: [100] }).toBe(true);
  }

  /** Ends the node, by default as a crash would. Its files stay. */
  async stop(signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
    if (!this.#process) return;
    const closed = once(this.#process, "close");
    this.#process.kill(signal);
    await closed;
  }

  /** Makes a backup, which needs `BACKUPS` among the settings. Returns a function that goes back to it, without the log. */
  async backUp(): Promise<() => Promise<void>> {
    await this.cli("backup", "create", "--key", "data/keys/operator.key");
    const { backups } = JSON.parse(await this.cli("backup", "list", "backups", "--json"));
    const made: string = backups.toSorted((a: Backup, b: Backup) => a.height - b.height).at(-1).path;
    const locate = (...path: string[]) => join(this.folder, ...path);
    const copy = locate("elsewhere", basename(made));
    cpSync(locate("backups", basename(made)), copy, { recursive: true });
    return async () => {
      await this.stop();
      renameSync(locate("data"), locate("lost"));
      rmSync(locate("backups"), { recursive: true });
      await this.cli("backup", "restore", copy, "--to", "data");
      renameSync(locate("lost/keys"), locate("data/keys"));
      await this.init("--data", "data", "--recover-validator", "--accept-risk");
      await this.start();
    };
  }

  /** Runs `vivim ARGS` against this node, and returns its output. Throws if the command fails. */
  async cli(...args: string[]): Promise<string> {
    const { stdout } = await promisify(execFile)(...this.#place("dotnet", this.programs.cli, ...args), {
      cwd: this.folder,
      env: { ...environment, XDG_CONFIG_HOME: this.folder, VIVIM_NODE: this.#grpcUrl, no_proxy: "127.0.0.1" },
      timeout: TIMEOUT_MS,
    });
    return stdout;
  }

  /** Prepares another operator's node, which follows this one's chain once it is started. This one must listen. */
  async createPeer(settings: string, site = LOOPBACK): Promise<TestNode> {
    const peers = await this.cli("peers", "list", "--json", "--key", "data/keys/operator.key");
    const address = /\/ip4\/[\w./]+\/p2p\/\w+/.exec(peers)?.[0];
    const peer = new TestNode(`${settings}, peers.connect = "${address}", state-sync.enabled = false`, site);
    mkdirSync(join(peer.folder, "data"), { mode: 0o700 });
    cpSync(join(this.folder, "data/genesis"), join(peer.folder, "data/genesis"));
    return peer;
  }

  /** Ends the node and deletes its files. */
  async dispose(): Promise<void> {
    await this.tenants.disposeAsync();
    await this.stop();
    rmSync(this.folder, { recursive: true, force: true });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.dispose();
  }

  #place(...command: string[]): [program: string, args: string[]] {
    const [program = "", ...args] = [...this.#site.prefix, ...command];
    return [program, args];
  }

  async #isReady(): Promise<boolean> {
    const url = `${this.url}/readyz`;
    if (this.#site === LOOPBACK) return (await fetch(url)).ok;
    const curl = this.#place("curl", "--silent", "--noproxy", "*", "--output", "/dev/null", "-w", "%{http_code}", url);
    return (await promisify(execFile)(...curl)).stdout === "200";
  }
}

/**
 * Stays above the ports of the other test suites, and below the ephemeral range, where an outgoing connection could
 * take the port during a restart.
 */
export async function findFreePort(): Promise<number> {
  for (;;) {
    const port = randomInt(32_000, 32_768);
    if (takenPorts.has(port)) continue;
    takenPorts.add(port);
    const probe = createServer().listen(port, "127.0.0.1");
    try {
      await once(probe, "listening");
      await once(probe.close(), "close");
      return port;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EADDRINUSE") throw error;
    }
  }
}

// The two libraries as a user gets them: packed, and installed in empty folders outside the checkout.
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { expect } from "@playwright/test";
import type * as Library from "@vivim/client/internal/index.ts";
import { build, preview } from "vite";
import { BUILT_RELEASES, type TestNode } from "./node.ts";

const ROOT = join(import.meta.dirname, "../../../../..");

/** The exports of @vivim/client. */
export type Sdk = typeof Library;

const run = (cwd: string, program: string, ...args: string[]) => promisify(execFile)(program, args, { cwd });

function getEnvironment({ grpcUrl, url }: TestNode): NodeJS.ProcessEnv {
  return { ...process.env, VIVIM_NODE: grpcUrl, VIVIM_NODE_URL: url, no_proxy: "127.0.0.1" };
}

/** The packages of a release or of the last Release build, and a project that has installed the tarball. */
export class Installation {
  readonly #folder = mkdtempSync(join(tmpdir(), "vivim-sdk-"));
  readonly #release: string | undefined;
  readonly #packages: string;
  readonly #samples: string;
  readonly #project = join(this.#folder, "my project");
  #csharpBot: Promise<string> | undefined;

  /** A release needs `Vivim.Tests/scripts/release.sh packages VERSION`. */
  constructor(version?: string) {
    this.#release = version && join(BUILT_RELEASES, version);
    this.#packages = join(this.#release ?? this.#folder, "packages");
    this.#samples = join(this.#release ?? ROOT, "samples");
  }

  /** Installs the tarball beside copies of the samples. Without a release, it packs both libraries first. */
  async create(): Promise<void> {
    if (!this.#release) await run(ROOT, "./pack.sh", this.#packages, "--libraries");
    const tarball = readdirSync(this.#packages).find((name) => name.endsWith(".tgz"));
    mkdirSync(this.#project);
    writeFileSync(join(this.#project, "package.json"), `{ "type": "module" }`);
    await run(this.#project, "npm", "install", "--prefer-offline", "--no-audit", join(this.#packages, tarball!));
    for (const name of ["bot.ts", "feed.ts", "index.html", "tsconfig.json"]) {
      cpSync(join(this.#samples, "sdk", name), join(this.#project, name));
    }
  }

  /** Loads the installed library into this process. */
  load(): Promise<Sdk> {
    return import(pathToFileURL(join(this.#project, "node_modules/@vivim/client/index.js")).href);
  }

  /** Checks the samples, and all that they import, against the package's own types. */
  async checkTypes(): Promise<void> {
    const modules = join(ROOT, "apps/Vivim.Web/node_modules");
    await run(this.#project, join(modules, ".bin/tsc"), "--typeRoots", join(modules, "@types"));
  }

  /** Returns a new folder's path. */
  nameFolder(): string {
    return join(this.#folder, crypto.randomUUID());
  }

  /** Prepares samples/sdk/bot.ts. */
  createTypeScriptBot(node: TestNode, folder = this.nameFolder()): Bot {
    return new Bot([process.execPath, join(this.#project, "bot.ts"), folder], node);
  }

  /** Prepares samples/bot.cs. */
  async createCSharpBot(node: TestNode): Promise<Bot> {
    this.#csharpBot ??= this.#buildCSharp("bot.cs");
    return new Bot([await this.#csharpBot, this.nameFolder()], node);
  }

  /** Runs samples/hello.cs, and returns its output. */
  async runHello(node: TestNode): Promise<string> {
    const program = await this.#buildCSharp("hello.cs");
    return (await promisify(execFile)(program, { env: getEnvironment(node) })).stdout;
  }

  /** Bundles and serves the sample's page, and library.html, which puts the library into `globalThis.sdk`. */
  async serve(port: number): Promise<AsyncDisposable & { url: string }> {
    const script = `<script type="module">import * as sdk from "@vivim/client"; globalThis.sdk = sdk;</script>`;
    writeFileSync(join(this.#project, "library.html"), script);
    const options = { root: this.#project, configFile: false, logLevel: "error" } as const;
    // Built together, the feed would share chunks with all of the library.
    for (const page of ["index.html", "library.html"]) {
      await build({ ...options, build: { emptyOutDir: false, rolldownOptions: { input: join(this.#project, page) } } });
    }
    const server = await preview({ ...options, preview: { host: "127.0.0.1", port, strictPort: true } });
    const url = `http://127.0.0.1:${(server.httpServer.address() as AddressInfo).port}`;
    return { url, [Symbol.asyncDispose]: () => server.close() };
  }

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }

  async #buildCSharp(sample: string): Promise<string> {
    const args = [this.#packages, this.nameFolder(), join(this.#samples, sample)];
    return (await run(ROOT, "Vivim.Tests/scripts/build-bot.sh", ...args)).stdout.trim();
  }
}

/** A sample bot, whose folder outlasts its processes. */
export class Bot {
  /** What all its runs have printed. */
  output = "";
  errors = "";
  /** Where the next start connects. */
  node: TestNode;
  readonly #command: string[];
  #process: ChildProcess | undefined;

  constructor(command: string[], node: TestNode) {
    this.#command = command;
    this.node = node;
  }

  /** Starts it, and returns its DID. It greets the person that `args` names. */
  async start(...args: string[]): Promise<string> {
    const [program = "", ...rest] = [...this.#command, ...args];
    const start = this.output.length;
    this.#process = spawn(program, rest, { env: getEnvironment(this.node) });
    this.#process.stdout!.on("data", (data) => (this.output += data));
    this.#process.stderr!.on("data", (data) => (this.errors += data));
    await this.expectLine(/^did:vivim:\w+\n/, start);
    return this.output.slice(start).split("\n")[0]!;
  }

  /** Waits for a line, and shows the bot's errors if none comes. */
  async expectLine(line: string | RegExp, start = 0): Promise<void> {
    const read = () => `${this.output.slice(start)}\n${this.errors}`;
    await expect.poll(read, { intervals: [5], timeout: 90_000 }).toMatch(line);
  }

  /** Ends it as a crash would. */
  async kill(): Promise<void> {
    if (!this.#process || this.#process.exitCode !== null || this.#process.signalCode) return;
    const closed = once(this.#process, "close");
    this.#process.kill("SIGKILL");
    await closed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.kill();
  }
}

/** Reads an inbox until a text comes, and returns all its messages so far. */
export async function receiveUntil(account: Library.Account, last: string): Promise<Library.Message[]> {
  const messages: Library.Message[] = [];
  for await (const message of account.messages.inbox({ signal: AbortSignal.timeout(120_000) })) {
    messages.push(message);
    await account.messages.acknowledge(message);
    if (message.content.text === last) break;
  }
  return messages;
}

/** Expects that a sample bot answers these texts next, each once. */
export async function expectAnswers(account: Library.Account, texts: string[]): Promise<void> {
  const answers = texts.map((text) => `You said: ${text}`);
  const received = await receiveUntil(account, answers.at(-1)!);
  expect(received.map(({ content }) => content.text)).toEqual(answers);
}

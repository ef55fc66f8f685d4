// MCP's official JavaScript client in a process of its own: Vivim.Tests/scripts/interop/mcp/sign-in.mjs.
import { type ChildProcessByStdio, spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";

const FOLDER = join(import.meta.dirname, "../../../../../Vivim.Tests/scripts/interop/mcp");

/** Whether `./test.sh system mcp` has installed the client. */
export const isClientInstalled = existsSync(join(FOLDER, "node_modules"));

/** `exchanges` has the body of each request for tokens so far. */
type Event = {
  authorize?: string;
  failed?: string;
  posted?: { status: string };
  revision?: string;
  exchanges?: string[];
};

/** A client that knows only the server's address. */
export class OfficialClient {
  readonly #process: ChildProcessByStdio<Writable, Readable, null>;
  readonly #lines: AsyncIterator<string, undefined>;

  constructor(url: string, revision: string, name: string) {
    this.#process = spawn(process.execPath, [join(FOLDER, "sign-in.mjs"), url, revision, name], {
      stdio: ["pipe", "pipe", "inherit"],
    });
    this.#lines = createInterface({ input: this.#process.stdout })[Symbol.asyncIterator]();
  }

  /** Starts a post, and returns the first event. */
  post(text: string): Promise<Event> {
    this.#process.stdin.write(`${text}\n`);
    return this.read();
  }

  /** Starts a post for which the client must sign in. Returns the address that it wants a browser to open. */
  async signInToPost(text: string): Promise<string> {
    const event = await this.post(text);
    if (!event.authorize) throw new Error(`the client has not asked to sign in: ${JSON.stringify(event)}`);
    return event.authorize;
  }

  /** Spoils the access token. */
  expire(): void {
    this.#process.stdin.write("expire\n");
  }

  /** Waits for the next event. */
  async read(): Promise<Event> {
    const { value } = await this.#lines.next();
    if (value === undefined) throw new Error("the client has ended");
    return JSON.parse(value) as Event;
  }

  stop(): void {
    this.#process.kill();
  }
}

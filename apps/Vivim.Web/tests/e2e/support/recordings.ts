// What the programs of a release have stored, in Vivim.Tests/fixtures/releases/VERSION. tests/record writes it.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TestNode } from "./node.ts";

const RELEASES = join(import.meta.dirname, "../../../../../Vivim.Tests/fixtures/releases");

/** A node must keep the messages that wait in it, however old the recording is. */
const LASTING = "messages { keep = 3650d, keep-headers = 3650d }";

/** Two people's browser profiles, `ann` and `ben`. The lists are oldest first. */
export type BrowserAnswers = {
  dids: { ann: string; ben: string };
  /** The fingerprint of the key with which Ann's browser operates the node. */
  operatorCode: string;
  bookmark: string;
  draft: { text: string; alt: string; height: number };
  /** The last one is still in his outbox. */
  bensPosts: string[];
  /** Ben has not fetched the last two, and the last one is still in Ann's outbox. */
  direct: { messages: string[]; draft: string; areProven: boolean };
  /** `state` is what Ann's first message shows. */
  circle: { name: string; messages: string[]; state: string };
  assistant: { question: string; proposal: string };
  /** What 0.1 did not store. `recoveryCode` opens Ann's export.zip. */
  extras?: { mutedWord: string; picture: string; recoveryCode: string };
};

/** The browser profile `mina`, which has checked the headers of a mined chain. */
export type MinedAnswers = { post: string };

/** The library's folders `bot` and `asker`. Each field but the DIDs is a question, by how far it has come. */
export type SdkAnswers = {
  dids: { bot: string; asker: string };
  acknowledged: string;
  inInbox: string;
  atNode: string;
  inOutbox: string;
};

type Answers = { browser: BrowserAnswers; "browser-mined": MinedAnswers; sdk: SdkAnswers };

/** An archive with a stopped node's `data` and its clients' folders, and the answers that they must give. */
export class Recording<Name extends keyof Answers> {
  readonly version: string;
  readonly #archive: string;
  readonly #answers: string;

  constructor(version: string, name: Name) {
    this.version = version;
    this.#archive = join(RELEASES, version, `${name}.tar.gz`);
    this.#answers = join(RELEASES, version, `${name}.json`);
  }

  /** Lists the recordings of all releases that have one. */
  static list<Name extends keyof Answers>(name: Name): Recording<Name>[] {
    return readdirSync(RELEASES)
      .map((version) => new Recording(version, name))
      .filter((recording) => existsSync(recording.#archive));
  }

  /** What it must show. */
  get answers(): Answers[Name] {
    return JSON.parse(readFileSync(this.#answers, "utf8"));
  }

  /** Replaces it by some paths of a folder. */
  save(folder: string, paths: string[], answers: Answers[Name]): void {
    mkdirSync(join(RELEASES, this.version), { recursive: true });
    const options = ["--owner=0", "--group=0", "--numeric-owner", "--sort=name"];
    execFileSync("tar", ["-czf", this.#archive, ...options, "-C", folder, ...paths]);
    writeFileSync(this.#answers, `${JSON.stringify(answers, null, 2)}\n`);
  }

  /** Unpacks it into the folder of a node of this build, and starts that. */
  async startNode(settings = ""): Promise<TestNode> {
    const node = new TestNode(`${LASTING}\n${settings}`);
    execFileSync("tar", ["-xzf", this.#archive, "--no-same-owner", "-C", node.folder]);
    await node.start();
    return node;
  }
}

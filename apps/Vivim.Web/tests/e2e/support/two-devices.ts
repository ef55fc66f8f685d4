// One person in a browser and at the command line.
import type { Page } from "@playwright/test";
import { addDevice, registerAtCli } from "./chat.ts";
import type { TestNode } from "./node.ts";

const PERMISSIONS = ["follow", "token", "post", "react", "friend", "moderate", "message"];

/** A person's command line. `post` returns the post's id. */
export type CliPerson = {
  did: string;
  run: (...args: string[]) => Promise<string>;
  post: (...args: string[]) => Promise<string>;
};

/** Registers a person at the command line. */
export async function joinAtCli(node: TestNode, key: string): Promise<CliPerson> {
  const did = await registerAtCli(node, key);
  const run = (...args: string[]) => node.cli(...args, "--key", key, "--json");
  return { did, run, post: async (...args) => JSON.parse(await run("post", ...args)).transactionId };
}

/** Signs a blank page in as that person's second device. */
export function addBrowser({ did, run }: CliPerson, page: Page): Promise<void> {
  const allowed = PERMISSIONS.flatMap((word) => ["--allow", word]);
  return addDevice({ did, approve: (request) => run("device", "approve", "browser", request, ...allowed) }, page);
}

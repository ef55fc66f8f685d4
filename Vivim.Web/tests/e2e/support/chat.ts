// What a user does in the chat, and a provider whose answers a test writes.
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text as readText } from "node:stream/consumers";
import { expect, type Locator, type Page } from "@playwright/test";
import type { TestNode } from "./node.ts";
import { findButton } from "./social.ts";

/** The open chat's messages that contain a text. */
export function findMessage(page: Page, text: string | RegExp): Locator {
  return page.getByRole("log").getByRole("article").filter({ hasText: text });
}

/** Waits until one of the user's messages shows exactly this state. */
export async function expectState(page: Page, text: string, state: string | RegExp): Promise<void> {
  await expect(findMessage(page, text).getByText(state, { exact: true })).toBeVisible();
}

/** Creates a circle from the chat's menu, and invites some DIDs. */
export async function createCircle(page: Page, name: string, invitees: string[]): Promise<void> {
  await choose(page, "New chat", "Create a circle");
  await page.getByLabel("Circle name").fill(name);
  for (const did of invitees) {
    await page.getByLabel("Invite people").fill(did);
    await page
      .getByRole("dialog")
      .getByRole("button", { name: did.slice(10, 27) })
      .click();
  }
  await findButton(page, "Create circle").click();
  await expect(page.getByRole("log")).toContainText("created the circle");
}

/** Signs a blank page in by a recovery code. */
export async function recover(page: Page, code: string): Promise<void> {
  await page.goto("/sign-in/recovery");
  await page.getByLabel("Recovery code").fill(code);
  await findButton(page, "Recover account").click();
  // It asks only if the account has approved devices.
  const confirm = findButton(page, "Sign them out");
  await expect(confirm.or(page.getByRole("navigation", { name: "Main" }))).toBeVisible();
  if (await confirm.isVisible()) await confirm.click();
  await expect(page).toHaveURL("/");
}

/** The card of a tool. */
export function findCard(page: Page, title: string): Locator {
  return page.getByRole("region", { name: title }).last();
}

/** Types into the open chat, and presses Enter. */
export async function say(page: Page, text: string): Promise<void> {
  await page.getByRole("textbox", { name: "Message", exact: true }).fill(text);
  await expect(findButton(page, "Send")).toBeEnabled();
  await page.keyboard.press("Enter");
}

/** Writes into the open chat while offline. Returns the statuses of the batches with which the messages then leave. */
export async function sayOffline(page: Page, texts: string[]): Promise<string[]> {
  const statuses: string[] = [];
  await page.context().setOffline(true);
  for (const text of texts) {
    await say(page, text);
    await expectState(page, text, "Waiting");
  }
  page.on("response", (response) => {
    // Only a refusal has its status in the headers.
    if (response.url().endsWith("/AppendEntries")) statuses.push(response.headers()["grpc-status"] ?? "0");
  });
  await page.context().setOffline(false);
  for (const text of texts) await expectState(page, text, /^(Sent|Delivered)/);
  return statuses;
}

/** Asks the assistant in a new thread. */
export async function askAssistant(page: Page, text: string): Promise<void> {
  await page.goto("/chat/assistant");
  await say(page, text);
}

/** Opens a chat of the list. */
export async function openChat(page: Page, name: string): Promise<void> {
  await page.getByRole("navigation", { name: "Chats" }).getByRole("link").filter({ hasText: name }).click();
}

/** Chooses an item of a menu. */
export async function choose(scope: Page | Locator, menu: string, item: string): Promise<void> {
  await findButton(scope, menu).click();
  const page = "page" in scope ? scope.page() : scope;
  await page.getByRole("menu").getByText(item, { exact: true }).click();
}

/** Registers a person at the command line, and returns their DID. */
export async function registerAtCli(node: TestNode, key: string): Promise<string> {
  await node.cli("key", "new", key);
  return JSON.parse(await node.cli("id", "register", "--key", key, "--json")).did;
}

/** One streamed chat completion, which the test writes piece by piece. */
export class Completion {
  readonly request: string;
  readonly #response: ServerResponse;

  constructor(request: string, response: ServerResponse) {
    this.request = request;
    this.#response = response.writeHead(200, { "content-type": "text/event-stream" });
  }

  write(content: string): void {
    this.#send({ choices: [{ delta: { content } }] });
  }

  /** Ends the answer with some tool calls. */
  end(...calls: [name: string, values: object][]): void {
    const toolCalls = calls.map(([name, values], index) => ({
      index,
      function: { name, arguments: JSON.stringify(values) },
    }));
    this.#send({ choices: [{ delta: { tool_calls: toolCalls }, finish_reason: "stop" }] });
    this.#send({ choices: [], usage: { prompt_tokens: 1_000, completion_tokens: 100 } });
    this.#response.end("data: [DONE]\n\n");
  }

  #send(chunk: object): void {
    this.#response.write(`data: ${JSON.stringify(chunk)}\n\n`);
  }
}

/** Starts a provider on loopback, and gives the node its key. `next` waits for the next request. */
export async function startProvider(node: TestNode): Promise<{ next: () => Promise<Completion> } & AsyncDisposable> {
  const waiting: Completion[] = [];
  const server = createServer(async (request, response) =>
    waiting.push(new Completion(await readText(request), response)),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  const name = `fake${port}`;
  const operator = ["--key", "data/keys/operator.key"];
  const address = ["--address", `http://127.0.0.1:${port}/v1`, "--allow-private-address"];
  await writeFile(join(node.folder, "provider.key"), "sk-of-the-test-provider", { mode: 0o600 });
  await node.cli("keys", "add", "openai", "--name", name, "--from-file", "provider.key", ...address, ...operator);
  return {
    async next() {
      await expect.poll(() => waiting.length).toBeGreaterThan(0);
      return waiting.shift() as Completion;
    },
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      server.close();
      await node.cli("keys", "revoke", name, "--reason", "done", ...operator);
    },
  };
}

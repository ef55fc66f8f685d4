// What a user does in the chat, and a provider whose answers a test writes.
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text as readText } from "node:stream/consumers";
import { expect, type Locator, type Page } from "@playwright/test";
import { expectAccessible, expectNoOverflow, readCopyable, readDid, test } from "../fixtures.ts";
import type { TestNode } from "./node.ts";
import { findButton } from "./social.ts";

/** The options of a context that is a phone. */
export const PHONE = { viewport: { width: 390, height: 780 }, isMobile: true, hasTouch: true };

/** Checks the page with axe, and leaves a screenshot in the test's folder. */
export async function inspect(page: Page, name: string): Promise<void> {
  await page.screenshot({ path: test.info().outputPath(`${name}.png`) });
  await expectAccessible(page);
  await expectNoOverflow(page);
}

/** The open chat's text box. */
export function findBox(page: Page): Locator {
  return page.getByRole("textbox", { name: "Message", exact: true });
}

/** A chat's row in the list. */
export function findChat(page: Page, text: string): Locator {
  return page.getByRole("navigation", { name: "Chats" }).getByRole("link").filter({ hasText: text });
}

/** The count of unread messages in that row. */
export function findUnread(page: Page, text: string): Locator {
  return findChat(page, text).getByRole("img", { name: "unread" });
}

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

/** Types into the open chat, and sends it by Enter, or on a touch screen by the button. */
export async function say(page: Page, text: string): Promise<void> {
  await findBox(page).fill(text);
  await expect(findButton(page, "Send")).toBeEnabled();
  if (await page.evaluate(() => matchMedia("(pointer: coarse)").matches)) await findButton(page, "Send").tap();
  else await page.keyboard.press("Enter");
}

/** Says each text once the one before has left. */
export async function sayAll(page: Page, texts: string[]): Promise<void> {
  for (const text of texts) {
    await say(page, text);
    await expectState(page, text, /^(Sent|Delivered)/);
  }
}

/** Sends a question and its answer in the chat that both have open. */
export async function exchange(asker: Page, answerer: Page, topic: string): Promise<void> {
  await say(asker, `${topic}?`);
  await expect(findMessage(answerer, `${topic}?`)).toBeVisible();
  await say(answerer, `${topic}!`);
  await expect(findMessage(asker, `${topic}!`)).toBeVisible();
}

/** Opens a chat between two people on both sides, with one message that is accepted. */
export async function startChat(first: Page, second: Page): Promise<void> {
  const [firstDid, secondDid] = await Promise.all([readDid(first), readDid(second)]);
  await Promise.all([first.goto(`/chat/${secondDid}`), second.goto(`/chat/${firstDid}`)]);
  await say(first, "Good morning");
  await findButton(second, "Accept").click();
  await expect(findButton(second, "Accept")).toBeHidden();
}

/** Answers the open question, which must name what would be lost. */
export async function confirm(page: Page, button: string, loss = ""): Promise<void> {
  const question = page.getByRole("alertdialog");
  await expect(question).toContainText(loss);
  await findButton(question, button).click();
  await expect(question).toBeHidden();
}

/** Makes the page believe that its tab is out of sight, or back. A headless browser hides none. */
export async function setHidden(page: Page, isHidden: boolean): Promise<void> {
  await page.evaluate((value) => {
    Object.defineProperty(document, "hidden", { value, configurable: true });
    document.dispatchEvent(new Event("visibilitychange"));
  }, isHidden);
}

/** Whoever approves a new device: the page that has the signing key, or a function. */
type Approver = Page | { did: string; approve: (request: string) => Promise<unknown> };

/** Signs a blank page in as a further device. */
export async function addDevice(approver: Approver, page: Page, name = "phone"): Promise<void> {
  const did = "did" in approver ? approver.did : await readDid(approver);
  await page.goto("/sign-in/approval");
  await page.getByLabel("Your name or DID").fill(did);
  await page.getByRole("button", { name: new RegExp(`${did}|Continue with this DID`) }).click();
  const request = await readCopyable(page, "Device request");
  if ("approve" in approver) {
    await approver.approve(request);
  } else {
    await approver.goto("/settings");
    await findButton(approver, "Approve a device").click();
    await approver.getByLabel("Device request").fill(request);
    await approver.getByLabel("Device name").fill(name);
    await findButton(approver, "Approve").click();
  }
  await expect(page).toHaveURL("/");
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
  await findChat(page, name).click();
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

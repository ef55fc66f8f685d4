// The browser of `Vivim.Benchmarks chat`. It takes commands as lines of JSON, and answers each with one line.
import { createInterface } from "node:readline";
import { chromium } from "@playwright/test";

type Command = { id: number; command: keyof typeof COMMANDS; arguments: { url: string; text: string } };

const browser = await chromium.launch({
  executablePath: process.env.VIVIM_CHROMIUM ?? "/usr/bin/chromium",
  args: ["--no-proxy-server"],
});
const context = await browser.newContext();
context.setDefaultTimeout(280_000);
let page = await context.newPage();

/** Creates an account, and returns its DID. */
async function join(url: string): Promise<string> {
  await page.goto(url);
  await page.getByLabel("Your name").fill("Reader");
  await page.getByRole("button", { name: "Continue" }).click();
  await page.getByRole("button", { name: "Download as a file" }).click();
  await page.getByLabel("I have saved my recovery code").check();
  await page.getByRole("button", { name: "Create account" }).click();
  const address = await page.getByRole("link", { name: "Profile", exact: true }).getAttribute("href");
  return address?.split("/").at(-1) ?? "";
}

/** Loads a chat, and returns the milliseconds until it shows a text, or opens at its first unread message. */
async function open(url: string, text: string): Promise<number> {
  await page.goto(url, { waitUntil: "commit" });
  const shown = await page.waitForFunction(
    (text) =>
      (document.querySelector("[role=log]")?.textContent.includes(text) || document.querySelector("[data-divider]")) &&
      performance.now(),
    text,
  );
  return Number(await shown.jsonValue());
}

/** Waits until the service worker holds the app's files. */
async function install(): Promise<boolean> {
  await page.waitForFunction(() => navigator.serviceWorker.controller !== null);
  return true;
}

/** Like `open`, in a new window, with the service worker stopped and the HTTP cache empty. */
async function launch(url: string, text: string): Promise<number> {
  await page.close();
  page = await context.newPage();
  const tools = await context.newCDPSession(page);
  await tools.send("Network.clearBrowserCache");
  await tools.send("ServiceWorker.enable");
  await tools.send("ServiceWorker.stopAllWorkers");
  return open(url, text);
}

const COMMANDS = { join, open, install, launch };

for await (const line of createInterface(process.stdin)) {
  const { id, command, arguments: values }: Command = JSON.parse(line);
  const result = await COMMANDS[command](values.url, values.text);
  console.log(JSON.stringify({ id, result }));
}
await browser.close();

// A new recovery code, and the warnings of a stolen key. The command line is the thief.
import { readFile } from "node:fs/promises";
import { join as joinPath } from "node:path";
import type { Locator, Page } from "@playwright/test";
import { createAccount, expect, readCopyable, readDid, test } from "./fixtures.ts";
import {
  addDevice,
  createCircle,
  findBox,
  findMessage,
  inspect,
  openChat,
  PHONE,
  recover,
  sayAll,
  startChat,
} from "./support/chat.ts";
import type { TestNode } from "./support/node.ts";
import { chooseOption, findButton, findPost, openView, publish } from "./support/social.ts";
import { copyKey } from "./support/thief.ts";

const PERMISSIONS = ["follow", "post", "react", "friend", "moderate", "message"].flatMap((one) => ["--allow", one]);

const findKeyNotice = (page: Page): Locator => page.getByRole("alert", { name: "keys were changed" });
const findDeviceNotice = (page: Page): Locator => page.getByRole("alert", { name: "device was added" });

/** Runs a check of the keys, as a return to the tab does, until the notice shows. */
async function expectNotice(notice: Locator, text: string): Promise<void> {
  await expect(async () => {
    await notice.page().evaluate(() => dispatchEvent(new Event("visibilitychange")));
    await expect(notice).toContainText(text, { timeout: 1_000 });
  }).toPass({ timeout: 30_000 });
}

/** Registers at the command line, whose key is then the stolen one, and links a browser. */
async function linkToCli(node: TestNode, key: string, page: Page): Promise<{ did: string; code: string }> {
  await node.cli("key", "new", key);
  const { did } = JSON.parse(await node.cli("id", "register", "--key", key, "--recovery", `${key}.code`, "--json"));
  const approve = (request: string) => node.cli("device", "approve", "browser", request, ...PERMISSIONS, "--key", key);
  await addDevice({ did, approve }, page);
  return { did, code: await readFile(joinPath(node.folder, `${key}.code`), "utf8") };
}

async function addCliDevice(node: TestNode, did: string, name: string, key: string): Promise<void> {
  const { request } = JSON.parse(await node.cli("device", "add", name, "--for", did, "--json"));
  await node.cli("device", "approve", name, request, "--allow", "post", "--key", key);
}

async function takeBack(page: Page, code: string): Promise<void> {
  await page.getByRole("dialog").getByLabel("Recovery code").fill(code);
  await findButton(page, "Take it back").click();
  await expect(page.getByText("The account is yours again")).toBeVisible();
}

/** Goes from the first step of the dialog to the second, and returns the new code. */
async function beginNewCode(page: Page, presentCode: string): Promise<string> {
  await page.getByLabel("Present recovery code").fill(presentCode);
  await findButton(page, "Continue").click();
  return readCopyable(page, "Recovery code");
}

async function submitNewCode(page: Page, code: string): Promise<void> {
  await page.getByLabel("I have saved my recovery code").check();
  await page.getByLabel("End of your saved code").fill(code);
  await findButton(page, "Replace my code").click();
}

/** Leaves the storage as 0.1 wrote it, which did not watch the keys. */
async function forgetWatch(page: Page): Promise<void> {
  await page.goto("/readyz");
  await page.evaluate(async () => {
    const opening = indexedDB.open("vivim");
    await new Promise((resolve) => (opening.onsuccess = resolve));
    const transaction = opening.result.transaction("session", "readwrite");
    transaction.objectStore("session").delete("watch");
    await new Promise((resolve) => (transaction.oncomplete = resolve));
  });
}

/** Opens the start page, and waits until the browser has stored what it has checked. */
async function openAndCheck(page: Page): Promise<void> {
  await page.goto("/");
  const hasWatch = () =>
    page.evaluate(async () => {
      const opening = indexedDB.open("vivim");
      await new Promise((resolve) => (opening.onsuccess = resolve));
      const request = opening.result.transaction("session").objectStore("session").count("watch");
      await new Promise((resolve) => (request.onsuccess = resolve));
      return request.result;
    });
  await expect.poll(hasWatch).toBe(1);
}

test("a browser that a thief has signed out warns, and undoes the theft", async ({ node, openBrowser }) => {
  const page = await openBrowser(PHONE);
  const { did, code } = await linkToCli(node, "robbed", page);
  await page.goto("/readyz");
  await node.cli("id", "rotate", "robber", "--new-recovery", "robber.code", "--key", "robbed");
  await page.goto("/");
  await expectNotice(findKeyNotice(page), "Your recovery code was replaced.");
  await expect(findKeyNotice(page)).toContainText(/7[12] more hours/);
  await inspect(page, "key-notice");

  await findButton(page, "Undo the change").click();
  await page.getByRole("dialog").waitFor();
  await inspect(page, "undo");
  await takeBack(page, code);
  await expect(findKeyNotice(page)).toBeHidden();
  const { operations } = JSON.parse(await node.cli("id", "history", did, "--json"));
  expect(operations[1].undoneBy).toBe(2);
  await publish(page, "Mine again");
});

test("a new code opens the messages, drafts and bookmarks, and the old one is void @soak", async ({
  page,
  join,
  openBrowser,
}) => {
  const oldCode = await createAccount(page, "Nadia Roos");
  await chooseOption(await publish(page, "Kept under a new code"), "Bookmark");
  await findButton(page, "New post").click();
  await page.getByLabel("Post text").fill("A draft under a new code");
  await page.keyboard.press("Escape");
  const friend = await join("Olaf Brink");
  const chat = `/chat/${await readDid(friend)}`;
  await startChat(page, friend);
  await sayAll(friend, ["Said before the change"]);
  await expect(findMessage(page, "Said before the change")).toBeVisible();
  await createCircle(page, "Allotment", [await readDid(friend)]);
  await openChat(friend, "Allotment");
  await findButton(friend, "Join").click();
  await sayAll(friend, ["Beans are up"]);
  await expect(findMessage(page, "Beans are up")).toBeVisible();
  const phone = await openBrowser();
  await addDevice(page, phone);

  async function expectData(browser: Page): Promise<void> {
    await browser.goto(chat);
    for (const text of ["Good morning", "Said before the change"])
      await expect(findMessage(browser, text)).toHaveCount(1);
    await openChat(browser, "Allotment");
    await expect(findMessage(browser, "Beans are up")).toHaveCount(1);
    await browser.goto("/bookmarks");
    await expect(findPost(browser, "Kept under a new code")).toBeVisible();
    await findButton(browser, "New post").click();
    await expect(browser.getByLabel("Post text")).toHaveValue("A draft under a new code");
  }

  await findButton(page, "Make a new recovery code").click();
  await expect(page.getByRole("list", { name: "Signed out" })).toHaveText("phone");
  await inspect(page, "new-code");
  const code = await beginNewCode(page, oldCode);
  await inspect(page, "save-code");
  await page.route("**/vivim.v1.Chain/Submit", (route) => route.abort());
  await submitNewCode(page, code);
  await expect(page.getByText("The node cannot be reached. Retrying…")).toBeVisible();
  await page.reload();
  await page.unrouteAll();
  await findButton(page, "Continue with the new code").click();
  expect(await beginNewCode(page, oldCode)).toBe(code);
  await submitNewCode(page, code);
  await expect(page.getByText("Your new recovery code is in force.")).toBeVisible();
  await expect(findKeyNotice(page)).toBeHidden();
  await expectNotice(findKeyNotice(phone), "can no longer be undone");

  await expectData(page);
  await page.goto(chat);
  await openChat(page, "Allotment");
  await sayAll(page, ["So are the peas"]);
  await expect(findMessage(friend, "So are the peas")).toBeVisible();
  await Promise.all([openChat(page, "Olaf Brink"), openChat(friend, "Nadia Roos")]);
  await sayAll(page, ["Said with the new key"]);
  await expect(findMessage(friend, "Said with the new key")).toBeVisible();
  await sayAll(friend, ["Heard you"]);
  await expect(findMessage(page, "Heard you")).toBeVisible();
  await expect(page.getByRole("log").getByRole("article")).toHaveCount(4);
  await expect(findBox(page)).toBeInViewport();
  await inspect(page, "chat");
  await Promise.all([page.close(), friend.close()]);

  const fresh = await openBrowser();
  await fresh.goto("/sign-in/recovery");
  await fresh.getByLabel("Recovery code").fill(oldCode);
  await findButton(fresh, "Recover account").click();
  await expect(fresh.getByRole("alert")).toContainText("replaced for good");
  await recover(fresh, code);
  await expectData(fresh);
});

test("a new code whose answer is lost takes effect after a reload @soak", async ({ page, openBrowser }) => {
  await createAccount(page, "Petra Sand");
  await page.goto("/settings");
  await findButton(page, "Make a new recovery code").click();
  await page.getByLabel("I have lost my code").check();
  await findButton(page, "Continue").click();
  const code = await readCopyable(page, "Recovery code");
  await page.route("**/vivim.v1.Chain/GetTransaction", (route) => route.abort());
  await submitNewCode(page, code);
  await expect(page.getByText("The node cannot be reached. Retrying…")).toBeVisible();
  await page.reload();
  await page.unrouteAll();
  await expect(page.getByText("Your new recovery code is in force.")).toBeVisible({ timeout: 60_000 });
  await openView(page, "Home");
  await publish(page, "Signed by the new key");
  await recover(await openBrowser(), code);
});

test("a new device is warned of until the person answers, also one that is gone again @soak", async ({
  node,
  page,
  openBrowser,
}) => {
  const { did, code } = await linkToCli(node, "watched", page);
  await addCliDevice(node, did, "tablet", "watched");
  await expectNotice(findDeviceNotice(page), "tablet");
  await page.reload();
  await expect(findDeviceNotice(page)).toBeVisible();
  await inspect(page, "device-notice");
  await findButton(page, "That was me").click();
  await expect(findDeviceNotice(page)).toBeHidden();

  await test.step("a newly linked browser, and one with data written by 0.1, know the older devices", async () => {
    const linked = await openBrowser();
    const approve = (request: string) =>
      node.cli("device", "approve", "new", request, ...PERMISSIONS, "--key", "watched");
    await addDevice({ did, approve }, linked);
    await forgetWatch(page);
    await openAndCheck(page);
    await page.goto("/readyz");
    await addCliDevice(node, did, "spy", "watched");
    await expectNotice(findDeviceNotice(linked), "spy");
    await expect(findDeviceNotice(linked)).toHaveCount(1);
  });

  await node.cli("device", "remove", "spy", "--key", "watched");
  await page.goto("/");
  await expectNotice(findDeviceNotice(page), "It has been removed since");
  await findButton(page, "Take the account back").click();
  await takeBack(page, code);
  await expect(findDeviceNotice(page)).toBeHidden();
  await expect(node.cli("post", "Still here", "--key", "watched")).rejects.toThrow();
});

test("signing in by a displaced code undoes the thief's operation @soak", async ({ node, page, openBrowser }) => {
  const { did, code } = await linkToCli(node, "displaced", page);
  await node.cli("id", "rotate", "displacer", "--new-recovery", "displacer.code", "--key", "displaced");
  await expectNotice(findKeyNotice(page), "Your recovery code was replaced.");
  await page.getByRole("link", { name: "Sign in again" }).click();
  await expect(page.getByRole("heading", { name: "lost access" })).toBeVisible();
  await expect(findKeyNotice(page)).toBeVisible();
  await inspect(page, "lost-access");

  const fresh = await openBrowser();
  await fresh.goto("/sign-in/recovery");
  await fresh.getByLabel("Recovery code").fill(code);
  await findButton(fresh, "Recover account").click();
  await expect(fresh.getByRole("alertdialog")).toContainText("This undoes that change");
  await findButton(fresh, "Sign them out").click();
  await expect(fresh).toHaveURL("/");
  await publish(fresh, "Back by the code");
  await expect(findKeyNotice(fresh)).toBeHidden();
  expect(JSON.parse(await node.cli("id", "history", did, "--json")).operations[1].undoneBy).toBe(2);
});

test("a browser whose key still signs warns of a displaced code, and of a device @soak", async ({ page }) => {
  const code = await createAccount(page, "Thora Adler");
  const thief = await copyKey(page);
  await thief.addDevice();
  await expectNotice(findDeviceNotice(page), "device");
  await findButton(page, "Only revoke it").click();
  await expect(findDeviceNotice(page)).toBeHidden();

  await thief.displaceCode();
  await expectNotice(findKeyNotice(page), "Your recovery code was replaced.");
  await publish(page, "The key still signs");
  await findButton(page, "Undo the change").click();
  await takeBack(page, code);
  await publish(page, "With a key of my own");
});

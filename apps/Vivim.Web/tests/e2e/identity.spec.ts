import { readFile } from "node:fs/promises";
import type { Locator, Page } from "@playwright/test";
import {
  createAccount,
  expect,
  expectAccessible,
  expectNonExtractable,
  fillInJoining,
  readCopyable,
  readDid,
  readStored,
  test,
} from "./fixtures.ts";

const MAX_TAB_STOPS = 60;

async function tabTo(target: Locator): Promise<void> {
  await expect(target).toBeVisible();
  for (let i = 0; i < MAX_TAB_STOPS && !(await target.evaluate((element) => element.matches(":focus"))); i++) {
    await target.page().keyboard.press("Tab");
  }
  await expect(target).toBeFocused();
}

async function postByKeyboard(page: Page, text: string): Promise<void> {
  await tabTo(page.getByRole("button", { name: "New post" }));
  await page.keyboard.press("Enter");
  await expect(page.getByLabel("Post text")).toBeFocused();
  await page.keyboard.type(text);
  await page.keyboard.press("Control+Enter");
  await expect(findPost(page, text).getByRole("button", { name: "Verified" })).toBeVisible();
}

function findPost(page: Page, text: string): Locator {
  return page.getByRole("article").filter({ hasText: text });
}

test("a newcomer joins and posts by keyboard alone, and a second browser sees the post", async ({
  page,
  openBrowser,
}) => {
  await page.goto("/");
  await tabTo(page.getByRole("link", { name: "Create account" }).first());
  await page.keyboard.press("Enter");
  await expect(page.getByLabel("Your name")).toBeFocused();
  await page.keyboard.press("Enter");
  await expect(page.getByRole("alert")).toHaveText("Enter a name.");
  await expectAccessible(page);
  await page.keyboard.type("Ines Duarte\n");

  const code = await readCopyable(page, "Recovery code");
  await expectAccessible(page);
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await tabTo(page.getByRole("button", { name: "Copy" }));
  await page.keyboard.press("Enter");
  await expect.poll(() => page.evaluate(() => navigator.clipboard.readText())).toBe(code);
  await tabTo(page.getByRole("button", { name: "Download" }));
  const [download] = await Promise.all([page.waitForEvent("download"), page.keyboard.press("Enter")]);
  expect(await readFile(await download.path(), "utf8")).toBe(`${code}\n`);
  await tabTo(page.getByLabel("I have saved my recovery code"));
  await page.keyboard.press("Space");
  await page.keyboard.press("Enter");
  await expect(page).toHaveURL("/");
  await postByKeyboard(page, "Typed without a mouse");

  const visitor = await openBrowser();
  await visitor.goto("/public");
  await expect(findPost(visitor, "Typed without a mouse")).toContainText("Ines Duarte");
});

test("an interrupted registration resumes with a key that cannot be exported, and signing out deletes it @soak", async ({
  page,
}) => {
  await page.route("**/vivim.v1.Chain/Submit", (route) => route.abort());
  await page.goto("/join");
  await fillInJoining(page, "Kira Novak");
  await expect(page.getByText("The node cannot be reached. Retrying.")).toBeVisible();
  const did = await readDid(page);
  await page.goto("about:blank");
  await page.unrouteAll();

  await page.goto("/join");
  await expect(page).toHaveURL("/");
  await page.getByRole("link", { name: "Settings" }).click();
  expect(await readCopyable(page, "Your DID")).toBe(did);
  const session = await readStored(page, "vivim", "session");
  await expectNonExtractable(await session.getProperty("key"));

  await page.getByRole("button", { name: "Sign out" }).click();
  const dialog = page.getByRole("alertdialog");
  await expect(dialog).toContainText("Only your recovery code can replace this key");
  await Promise.all([page.waitForEvent("load"), dialog.getByRole("button", { name: "Sign out" }).click()]);
  const erased = await readStored(page, "vivim", "session");
  expect(await erased.jsonValue()).toBeUndefined();
});

test("the recovery code moves an account to a new browser, and the old browser is told", async ({
  page,
  openBrowser,
}) => {
  const code = await createAccount(page, "Rosa Lind");
  const second = await openBrowser();
  await second.goto("/sign-in");
  await second.getByRole("link", { name: "Use your recovery code" }).click();

  const mistyped = (code.startsWith("A") ? "B" : "A") + code.slice(1);
  await second.getByLabel("Recovery code").fill(mistyped);
  await expect(second.getByText("This signs out all your other devices.")).toBeVisible();
  await second.getByRole("button", { name: "Recover account" }).click();
  await expect(second.getByRole("alert")).toContainText("typing error");
  await expect(second.getByLabel("Recovery code")).toHaveValue(mistyped);
  await expectAccessible(second);

  await second.getByLabel("Recovery code").fill(code.toLowerCase().replaceAll("-", " "));
  await second.getByRole("button", { name: "Recover account" }).click();
  await expect(second).toHaveURL("/");
  await postByKeyboard(second, "Back with a new key");
  await expect(findPost(second, "Back with a new key")).toContainText("Rosa Lind");

  await page.reload();
  await page.getByRole("link", { name: "Sign in again" }).click();
  await page.getByRole("button", { name: "Remove the old key" }).click();
  await page.getByRole("alertdialog").getByRole("button", { name: "Remove the old key" }).click();
  await expect(page.getByRole("link", { name: "Approve from another device" })).toBeVisible();
  await expectAccessible(page);
});

test("a second browser signs in by approval, posts, and loses access when revoked @soak", async ({
  join,
  page: phone,
}) => {
  const laptop = await join("Abel Tesfa");
  await phone.goto("/sign-in/approval");
  await phone.getByLabel("Your name or DID").fill("abel");
  await phone.getByRole("button", { name: "Abel Tesfa" }).click();
  const request = await readCopyable(phone, "Device request");
  await expectAccessible(phone);

  await laptop.getByRole("link", { name: "Settings" }).click();
  await laptop.getByRole("button", { name: "Approve a device" }).click();
  const dialog = laptop.getByRole("dialog");
  await dialog.getByLabel("Device name").fill("phone");
  await dialog.getByLabel("Device request").fill(`${request.slice(0, -8)}AAAAAAAA`);
  await dialog.getByRole("button", { name: "Approve" }).click();
  await expect(dialog.getByRole("alert")).toContainText("for another account, or it has a typing error");
  await expectAccessible(laptop);
  await dialog.getByLabel("Device request").fill(request);
  await dialog.getByRole("button", { name: "Approve" }).click();

  await expect(phone).toHaveURL("/");
  await postByKeyboard(phone, "Sent from my second device");
  await expect(findPost(phone, "Sent from my second device")).toContainText("Abel Tesfa");

  await expectAccessible(laptop);
  await laptop.getByRole("button", { name: "Revoke phone" }).click();
  await laptop.getByRole("alertdialog").getByRole("button", { name: "Revoke" }).click();
  await expect(laptop.getByLabel("Revoke phone", { exact: true })).toHaveCount(0);
  await phone.reload();
  await expect(phone.getByText("This browser has lost access")).toBeVisible();
});

test("the command that the page shows approves it for an account of the CLI @soak", async ({ page, node }) => {
  await node.cli("key", "new", "clara");
  const { did } = JSON.parse(await node.cli("id", "register", "--key", "clara", "--json"));
  await page.goto("/sign-in/approval");
  await page.getByLabel("Your name or DID").fill(did);
  await page.getByRole("button", { name: "Continue with this DID" }).click();
  await page.getByText("Approve from the command line").click();
  const command = await readCopyable(page, "Command");
  await node.cli(...command.split(" ").slice(1), "--key", "clara");
  await expect(page).toHaveURL("/");
  expect(await readDid(page)).toBe(did);
});

test("without a secure context, the pages that need a key say what to do @soak", async ({ openBrowser, node }) => {
  const page = await openBrowser({ baseURL: node.url.replace("127.0.0.1", "insecure.test") });
  for (const path of ["/join", "/sign-in", "/operate"]) {
    await page.goto(path);
    await expect(page.getByRole("heading", { name: "secure connection" })).toBeVisible();
    await expect(page.getByText("ssh -N -L")).toBeVisible();
  }
  await expectAccessible(page);
});

// Nobody loses an account by accident: joining, evicted storage, and the questions before a loss.
import type { Locator, Page } from "@playwright/test";
import {
  createAccount,
  expect,
  expectAccessible,
  expectNoOverflow,
  fillInJoining,
  readCopyable,
  readDid,
  test,
} from "./fixtures.ts";
import { recover, say } from "./support/chat.ts";
import { findButton, openView } from "./support/social.ts";

const PHONE = { viewport: { width: 390, height: 780 }, isMobile: true, hasTouch: true };

const findNotice = (page: Page): Locator => page.getByRole("region", { name: "Signed out" });
const findWarning = (page: Page): Locator => page.getByRole("note", { name: "Storage" });

/** All that the origin stores, as one text. */
async function dumpStorage(page: Page): Promise<string> {
  return page.evaluate(async () => {
    const settle = <R>(request: IDBRequest<R>) =>
      new Promise<R>((resolve) => (request.onsuccess = () => resolve(request.result)));
    const values: unknown[] = [{ ...localStorage }, { ...sessionStorage }, document.cookie];
    for (const { name = "" } of await indexedDB.databases()) {
      const database = await settle(indexedDB.open(name));
      for (const store of database.objectStoreNames) {
        values.push(await settle(database.transaction(store).objectStore(store).getAll()));
      }
      database.close();
    }
    return JSON.stringify(values, (_, value) => (typeof value === "bigint" ? `${value}` : value));
  });
}

/** Deletes some kinds of storage while the app is closed, and opens it again. */
async function evict(page: Page, storageTypes: string): Promise<void> {
  await page.goto("/readyz");
  const tools = await page.context().newCDPSession(page);
  await tools.send("Storage.clearDataForOrigin", { origin: new URL(page.url()).origin, storageTypes });
  await page.goto("/");
}

async function startDraft(page: Page, text: string): Promise<void> {
  await findButton(page, "New post").click();
  await page.getByLabel("Post text").fill(text);
}

test("the recovery code outlasts a closed tab, is checked, and is then stored no more", async ({ openBrowser }) => {
  const first = await openBrowser(PHONE);
  await first.goto("/search?q=ferry");
  await first.getByRole("link", { name: "Create account" }).click();
  await first.getByLabel("Your name").fill("Noor Haddad");
  await findButton(first, "Continue").click();
  const code = await readCopyable(first, "Recovery code");
  const page = await first.context().newPage();
  await first.close();

  await page.goto("/join");
  expect(await readCopyable(page, "Recovery code")).toBe(code);
  expect(await dumpStorage(page)).toContain(code);
  await findButton(page, "Back").click();
  await expect(page.getByLabel("Your name")).toHaveValue("Noor Haddad");
  await findButton(page, "Continue").click();
  expect(await readCopyable(page, "Recovery code")).toBe(code);

  await page.getByLabel("I have saved my recovery code").check();
  await expect(page.getByText(code)).toBeHidden();
  await findButton(page, "Create account").click();
  await expect(page.getByRole("alert")).toContainText("not how your code ends");
  await page.getByLabel("End of your saved code").fill(code.slice(0, 9));
  await findButton(page, "Create account").click();
  await expect(page.getByRole("alert")).toContainText("not how your code ends");
  await expectAccessible(page);
  await expectNoOverflow(page);
  await page.getByLabel("End of your saved code").fill(code.slice(-9).toLowerCase().replace("-", " "));
  await findButton(page, "Create account").click();
  await expect(page).toHaveURL("/search?q=ferry");
  expect(await dumpStorage(page)).not.toContain(code);
});

test("a recovery code that 0.2.0 has kept stays until its copy is checked @soak", async ({ openBrowser }) => {
  const page = await openBrowser(PHONE);
  const code = await createAccount(page, "Odile Marchand");
  await page.evaluate(async (uncheckedCode) => {
    const settle = <R>(request: IDBRequest<R>) =>
      new Promise<R>((resolve) => (request.onsuccess = () => resolve(request.result)));
    const store = (await settle(indexedDB.open("vivim"))).transaction("session", "readwrite").objectStore("session");
    await settle(store.put({ ...(await settle(store.get("current"))), uncheckedCode }, "current"));
    await new Promise((resolve) => (store.transaction.oncomplete = resolve));
  }, code);
  await page.reload();
  const reminder = page.getByRole("note", { name: "Unchecked code" });
  await expect(reminder).toBeVisible();

  await openView(page, "Settings");
  await findButton(page, "Sign out").click();
  await expect(page.getByRole("alertdialog")).toContainText("recovery code whose copy you have not checked");
  await findButton(page, "Cancel").click();
  await findButton(reminder, "Check it now").click();
  expect(await readCopyable(page, "Recovery code")).toBe(code);
  await page.getByLabel("I have saved my recovery code").check();
  await findButton(page, "Done").click();
  await expect(page.getByRole("alert")).toContainText("not how your code ends");
  await expectAccessible(page);
  await page.getByLabel("End of your saved code").fill(code);
  await Promise.all([page.waitForEvent("load"), findButton(page, "Done").click()]);
  await expect(findButton(page, "Sign out")).toBeVisible();
  await expect(reminder).toBeHidden();
  expect(await dumpStorage(page)).not.toContain(code);
});

test("starting over replaces the code in every tab, and signing in deletes an unused one @soak", async ({
  page,
  openBrowser,
}) => {
  const own = await createAccount(await openBrowser(), "Pia Berg");
  await page.goto("/join");
  await page.getByLabel("Your name").fill("Somebody Else");
  await findButton(page, "Continue").click();
  const abandoned = await readCopyable(page, "Recovery code");
  const other = await page.context().newPage();
  await other.goto("/join");
  await findButton(other, "Start over").click();
  await findButton(other.getByRole("alertdialog"), "Start over").click();
  await page.getByLabel("Your name").fill("Pia");
  await findButton(page, "Continue").click();
  const unused = await readCopyable(page, "Recovery code");
  expect(unused).not.toBe(abandoned);

  await recover(page, own);
  expect(await dumpStorage(page)).not.toMatch(new RegExp([own, abandoned, unused].join("|")));
  const names = await page.evaluate(async () => (await indexedDB.databases()).map(({ name }) => name));
  expect(names.filter((name) => name?.startsWith("vivim-messages/"))).toHaveLength(1);
});

test("joining and signing in lead back to the shared link, once @soak", async ({ page, join, openBrowser }) => {
  const friend = await readDid(await join("Tove Ek"));
  await page.goto(`/profile/${friend}`);
  await findButton(page.getByRole("main"), "Follow").click();
  await page.getByRole("dialog").getByRole("link", { name: "Create account" }).click();
  const code = await fillInJoining(page, "Umar Aziz");
  await expect(page).toHaveURL(`/profile/${friend}`);
  await page.goto("/join");
  await expect(page).toHaveURL("/");

  const second = await openBrowser();
  await second.goto(`/chat/${friend}`);
  await second.getByRole("main").getByRole("link", { name: "Sign in" }).click();
  await second.getByRole("link", { name: "Use your recovery code" }).click();
  await second.getByLabel("Recovery code").fill(code);
  await findButton(second, "Recover account").click();
  await expect(second).toHaveURL(`/chat/${friend}`);
});

test("storage that may be evicted is warned of, and an eviction is explained @soak", async ({ page }) => {
  const code = await createAccount(page, "Vera Holm");
  await findButton(findWarning(page), "Ask to keep them").click();
  await expect(findWarning(page)).toContainText("The browser has said no");
  await findButton(findWarning(page), "Later").click();
  await page.reload();
  await openView(page, "Settings");
  await expect(findWarning(page)).toBeVisible();
  await openView(page, "Home");
  await expect(findWarning(page)).toBeHidden();

  await evict(page, "indexeddb");
  await expect(findNotice(page)).toContainText("has deleted the app’s data");
  await expectAccessible(page);
  await findNotice(page).getByRole("link", { name: "Enter your recovery code" }).click();
  await page.getByLabel("Recovery code").fill(code);
  await findButton(page, "Recover account").click();
  await expect(findButton(page, "New post")).toBeVisible();
  await expect(findNotice(page)).toBeHidden();

  await evict(page, "indexeddb,local_storage");
  await expect(findNotice(page)).toBeVisible();
});

test("storage that the browser keeps is not warned of @soak", async ({ page }) => {
  await createAccount(page, "Wim Roos");
  await expect(findWarning(page)).toBeVisible();
  const tools = await page.context().newCDPSession(page);
  const { browserContextId } = (await tools.send("Target.getTargetInfo")).targetInfo;
  await tools.send("Browser.grantPermissions", { permissions: ["durableStorage"], browserContextId });
  await findButton(findWarning(page), "Ask to keep them").click();
  await expect(findWarning(page)).toBeHidden();
  await page.goto("/settings");
  await expect(findButton(page, "Sign out")).toBeVisible();
  await expect(findWarning(page)).toBeHidden();
});

test("the drafts that outlast an eviction do not open in another account @soak", async ({ page }) => {
  await createAccount(page, "Xenia Moll");
  await startDraft(page, "Only for my eyes");
  await evict(page, "indexeddb");
  await page.goto("/join");
  await expect(findNotice(page)).toBeVisible();
  expect(await dumpStorage(page)).toContain("Only for my eyes");
  await createAccount(page, "Yusuf Kaya");
  expect(await dumpStorage(page)).not.toContain("Only for my eyes");
});

test("signing out counts what is unsent, and is no eviction @soak", async ({ page, join }) => {
  const friend = await readDid(await join("Zoe Marin"));
  await createAccount(page, "Arne Falk");
  await page.goto(`/chat/${friend}`);
  await page.route(/\/vivim\.v1\.(Messaging\/AppendEntr|Chain\/Submit|Content\/Publish)/, (route) => route.abort());
  for (const text of ["One", "Two"]) await say(page, text);
  await expect(page.getByRole("log")).toContainText("Two");
  await page.getByRole("textbox", { name: "Message", exact: true }).fill("Half a thought");
  await openView(page, "Settings");
  await findButton(page, "Sign out").click();
  const dialog = page.getByRole("alertdialog");
  await expect(dialog).toContainText("No other device holds your signing key");
  await expect(dialog.getByRole("listitem")).toContainText(["2 unsent messages", "1 draft in a chat"]);
  await expectAccessible(page);
  await findButton(dialog, "Sign out").click();
  await expect(page.getByRole("link", { name: "Create account" })).toBeVisible();
  await expect(findNotice(page)).toBeHidden();
  expect(await page.context().cookies()).toEqual([]);
});

test("discarding a changed profile asks first @soak", async ({ join }) => {
  const page = await join("Bea Lund");
  await openView(page, "Profile");
  await findButton(page, "Edit profile").click();
  await page.getByLabel("About you").fill("Potter");
  await findButton(page, "Discard changes").click();
  await findButton(page.getByRole("alertdialog"), "Cancel").click();
  await expect(page.getByLabel("About you")).toHaveValue("Potter");
  await findButton(page, "Discard changes").click();
  await findButton(page.getByRole("alertdialog"), "Discard").click();
  await findButton(page, "Edit profile").click();
  await expect(page.getByLabel("About you")).toHaveValue("");
});

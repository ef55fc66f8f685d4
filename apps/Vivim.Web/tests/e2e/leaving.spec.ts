// Deleting an account, and restoring it.
import { readFileSync } from "node:fs";
import type { Page } from "@playwright/test";
import { strFromU8, unzipSync } from "fflate";
import { createAccount, expect, readDid, test } from "./fixtures.ts";
import {
  addDevice,
  confirm,
  createCircle,
  expectState,
  findBox,
  findChat,
  findMessage,
  inspect,
  PHONE,
  registerAtCli,
  say,
  startChat,
} from "./support/chat.ts";
import { findButton, findPost, findRow, openView, publish } from "./support/social.ts";

const findSettings = (page: Page) => page.getByRole("region", { name: "Delete account" });

async function openQuestion(page: Page): Promise<void> {
  await openView(page, "Settings");
  await findButton(findSettings(page), "Delete…").click();
}

/** Returns the texts of the export that the question offers, by their paths. */
async function exportFromQuestion(page: Page): Promise<Record<string, string>> {
  const button = findButton(page.getByRole("alertdialog"), "Download export");
  const [download] = await Promise.all([page.waitForEvent("download"), button.click()]);
  const files = Object.entries(unzipSync(readFileSync(await download.path())));
  return Object.fromEntries(files.map(([path, bytes]) => [path.replace("vivim-account/", ""), strFromU8(bytes)]));
}

async function confirmDeletion(page: Page): Promise<void> {
  await expect(findButton(page, "Delete my account")).toBeDisabled();
  await page.getByLabel("Type “delete” to confirm").fill("Delete");
  await findButton(page, "Delete my account").click();
  await expect(page.getByRole("status", { name: "Account deleted" })).toContainText("restores the account until");
}

test("a person deletes their account, and the recovery code restores its posts and messages", async ({
  page,
  node,
}) => {
  await page.goto("/join");
  await expect(page.getByText("stay on a public chain for ever")).toBeVisible();
  const [code, penPal] = await Promise.all([createAccount(page, "Lena Leaver"), registerAtCli(node, "leaver-pal")]);
  await page.goto(`/profile/${penPal}`);
  await findButton(page.getByRole("region", { name: "About" }), "Follow").click();
  await openView(page, "Home");
  await publish(page, "Before I go");
  await page.goto(`/chat/${penPal}`);
  await say(page, "Keep this");
  await expectState(page, "Keep this", "Sent");

  await openQuestion(page);
  await expect(page.getByRole("alertdialog")).toContainText(/Erased after 72 hours.*on the chain for ever/);
  await expect(page.getByRole("alertdialog").getByRole("status")).toBeHidden();
  // No key will be left to open the encrypted messages.
  const files = await exportFromQuestion(page);
  expect(files["index.html"]).toMatch(
    new RegExp(`Posts \\(1\\).*<time.*Before I go.*Following \\(1\\).*${penPal}`, "s"),
  );
  expect(Object.entries(files).find(([path]) => path.startsWith("messages/"))?.[1]).toMatch(/<time.*Keep this/s);
  await confirmDeletion(page);
  const databases = await page.evaluate(async () => (await indexedDB.databases()).map(({ name }) => name));
  expect(databases.join()).not.toMatch(/messages|replica/);
  await inspect(page, "farewell");

  await page.getByRole("link", { name: "Restore it" }).click();
  await page.getByLabel("Recovery code").fill(code);
  await findButton(page, "Recover account").click();
  await confirm(page, "Restore it", "Signing in restores it");
  await expect(findPost(page, "Before I go")).toBeVisible();
  await page.goto(`/chat/${penPal}`);
  await expect(findMessage(page, "Keep this")).toBeVisible();
});

test("the question names what is lost, and another device undoes the deletion @soak", async ({
  page,
  node,
  openBrowser,
}) => {
  const code = await createAccount(page, "Olga Owner");
  const phone = await openBrowser(PHONE);
  await addDevice(page, phone);
  await publish(phone, "From my phone");
  await openView(phone, "Settings");
  await expect(findSettings(phone)).toContainText("Only your signing key can");
  await node.cli("wallet", "send", await readDid(page), "12", "--key", "data/keys/validator.key");
  await page.goto("/chat");
  await createCircle(page, "Rowing", []);

  await openQuestion(page);
  const question = page.getByRole("alertdialog");
  await expect(question).toContainText(/Your 12 .* will be lost for good/);
  await expect(question.getByRole("listitem")).toContainText("Rowing");
  await inspect(page, "question");
  await page.setViewportSize(PHONE.viewport);
  await inspect(page, "question-phone");
  await confirmDeletion(page);

  await phone.goto("/");
  const warning = phone.getByRole("alert", { name: "Your account was deleted" });
  await expect(warning).toContainText(/7[12] more hours/);
  await inspect(phone, "warning");
  await findButton(warning, "Restore the account").click();
  await phone.getByLabel("Recovery code").fill(code);
  await findButton(phone, "Restore it").click();
  await expect(phone.getByText("The account is yours again")).toBeVisible();
  await expect(warning).toBeHidden();
  await expect(findPost(phone, "From my phone")).toBeVisible();
  await openView(phone, "Chat");
  await expect(findChat(phone, "Rowing")).toBeVisible();
});

test("others see a deleted account, and learn why they cannot reach it @soak", async ({ join, openBrowser }) => {
  const [leaver, reader] = await Promise.all([join("Gone Soon"), join("Still Here")]);
  const [gone, own] = await Promise.all([readDid(leaver), readDid(reader)]);
  await startChat(reader, leaver);
  await leaver.goto(`/profile/${own}`);
  await findButton(leaver.getByRole("region", { name: "About" }), "Follow").click();
  await expect(leaver.getByRole("link", { name: "1 follower" })).toBeVisible();
  const stale = await reader.context().newPage();
  await stale.goto(`/profile/${own}/followers`);
  await expect(findRow(stale, "Gone Soon")).toBeVisible();
  await openQuestion(leaver);
  await confirmDeletion(leaver);

  await test.step("pages that were open before", async () => {
    await findButton(findRow(stale, "Gone Soon"), "Follow").click();
    await stale.getByRole("link", { name: "1 not sent" }).click();
    await expect(stale.getByRole("main")).toContainText("This person has deleted their account.");
    await say(reader, "Are you there?");
    await expect(reader.getByText("so you cannot write to them")).toBeVisible();
  });

  await reader.reload();
  await expect(findChat(reader, "Deleted account")).toBeVisible();
  await expect(findMessage(reader, "Good morning")).toBeVisible();
  await expect(findBox(reader)).toBeHidden();
  await inspect(reader, "chat");
  await reader.getByRole("heading", { name: "Deleted account" }).getByRole("link").click();
  await expect(reader).toHaveURL(`/profile/${gone}`);
  await expect(reader.getByRole("main").getByRole("heading", { name: "Deleted account" })).toBeVisible();
  await expect(findButton(reader.getByRole("main"), "Follow")).toBeHidden();
  const visitor = await openBrowser(PHONE);
  await visitor.goto(`/profile/${own}/followers`);
  await expect(visitor.getByText("No followers yet")).toBeVisible();
});

test("a browser warns of a deletion by the command line, until that recovers the account @soak", async ({
  page,
  node,
}) => {
  await node.cli("key", "new", "quitter");
  const cli = (...args: string[]) => node.cli(...args, "--key", "quitter");
  const { did } = JSON.parse(await cli("id", "register", "--recovery", "quitter.code", "--json"));
  const approve = (request: string) => cli("device", "approve", "browser", request, "--allow", "message");
  await addDevice({ did, approve }, page);
  await cli("account", "delete", "--yes");
  await page.reload();
  const warning = page.getByRole("alert", { name: "Your account was deleted" });
  await expect(warning).toBeVisible();

  await node.cli("id", "recover", "quitter-again", "--recovery", "quitter.code");
  await page.reload();
  await expect(page.getByRole("alert", { name: "keys were changed" })).toBeVisible();
  await expect(warning).toBeHidden();
});

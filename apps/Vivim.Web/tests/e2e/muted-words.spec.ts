// Muted words, in public and in private posts.
import { readFileSync } from "node:fs";
import type { Page } from "@playwright/test";
import { strFromU8, unzipSync } from "fflate";
import { expect, readDid, test } from "./fixtures.ts";
import { inspect, PHONE, registerAtCli } from "./support/chat.ts";
import { findButton, findPost, openView } from "./support/social.ts";

async function muteWord(page: Page, typed: string): Promise<void> {
  await page.getByLabel("Word or phrase").fill(typed);
  await page.keyboard.press("Enter");
}

test("a muted phrase hides public posts until it is removed @soak", async ({ join, node }) => {
  async function postAtCli(): Promise<void> {
    await registerAtCli(node, "spoiler");
    await node.cli("post", "The Season Finale was a dream", "--key", "spoiler");
  }
  const [page] = await Promise.all([join("Mia Mute"), postAtCli()]);
  await openView(page, "Public");
  await expect(findPost(page, "was a dream")).toBeVisible();

  await openView(page, "Settings");
  await muteWord(page, "?!");
  await expect(page.getByText("Enter a letter, a digit or an emoji.")).toBeVisible();
  await muteWord(page, "  Season   FINALE ");
  await expect(page.getByRole("region", { name: "Muted words" }).getByRole("listitem")).toHaveText("season finale");
  await openView(page, "Public");
  await expect(page.getByRole("main").getByRole("status", { name: "Loading" })).toBeHidden();
  await expect(findPost(page, "was a dream")).toBeHidden();

  await openView(page, "Settings");
  await findButton(page, "Unmute season finale").click();
  await expect(page.getByText("You have muted no words.")).toBeVisible();
  await openView(page, "Public");
  await expect(findPost(page, "was a dream")).toBeVisible();
});

test("the browser mutes words in a friend's private posts, and exports the words @soak", async ({ join, node }) => {
  const [page, friend] = await Promise.all([join("Pia Private", PHONE), registerAtCli(node, "confidant")]);
  const cli = (...args: string[]) => node.cli(...args, "--key", "confidant");
  await cli("friend", "request", await readDid(page));
  await page.goto(`/profile/${friend}`);
  await page.getByRole("button", { name: /^Accept/ }).click();
  await expect(findButton(page, "Friends")).toBeVisible();
  await openView(page, "Settings");
  await muteWord(page, "cat");
  await expect(findButton(page, "Unmute cat")).toBeVisible();
  await inspect(page, "settings");
  await cli("post", "My CAT is ill", "--to", "friends");
  await cli("post", "A catalogue came", "--to", "friends");

  await openView(page, "Home");
  await expect(findPost(page, "A catalogue came")).toBeVisible();
  await expect(findPost(page, "is ill")).toBeHidden();
  await openView(page, "Settings");
  const [download] = await Promise.all([page.waitForEvent("download"), findButton(page, "Download export").click()]);
  const manifest = unzipSync(readFileSync(await download.path()))["vivim-account/account.json"]!;
  const { preferences } = JSON.parse(strFromU8(manifest));
  expect(preferences).toContainEqual({ kind: "mute-word", name: "cat", value: "on" });
  await findButton(page, "Unmute cat").click();
  await openView(page, "Home");
  await expect(findPost(page, "is ill")).toBeVisible();
});

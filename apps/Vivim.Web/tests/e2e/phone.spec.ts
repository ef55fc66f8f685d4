// What a phone's user expects of Back and of the bar.
import type { Page } from "@playwright/test";
import { expect, expectAccessible, expectNoOverflow, test } from "./fixtures.ts";
import { PHONE } from "./support/chat.ts";
import { findButton, openView, publish } from "./support/social.ts";

const readScroll = (page: Page) => page.evaluate(() => scrollY);

test("Back closes what is on top, and nothing else", async ({ join }) => {
  const page = await join("Bastian", PHONE);
  await openView(page, "Public");
  await findButton(page, "New post").click();
  await page.getByLabel("Post text").fill("Half a thought");
  await findButton(page, "Discard").click();
  await expect(page.getByRole("alertdialog")).toBeVisible();
  await page.goBack();
  await expect(page.getByRole("alertdialog")).toBeHidden();
  await expect(page.getByLabel("Post text")).toHaveValue("Half a thought");
  await page.goBack();
  await expect(page.getByRole("dialog")).toBeHidden();

  await findButton(page, "Menu").click();
  await expect(page.getByRole("menu")).toBeVisible();
  await page.goBack();
  await expect(page.getByRole("menu")).toBeHidden();
  await expect(page).toHaveURL("/public");

  await test.step("what has closed by itself costs no further Back", async () => {
    await openView(page, "Settings");
    await findButton(page, "Sign out").click();
    await findButton(page, "Cancel").click();
    await page.goBack();
    await expect(page).toHaveURL("/public");
    await page.goBack();
    await expect(page).toHaveURL("/");
  });
});

test("the bar has five labeled tabs, which keep their place @soak", async ({ join }) => {
  const page = await join("Tabitha", { ...PHONE, viewport: { width: 320, height: 600 } });
  const tabs = page.getByRole("navigation", { name: "Main" }).getByRole("link");
  await expect(tabs).toHaveText(["Home", "Public", "Search", "Notifications", "Chat"]);
  for (const label of await tabs.getByText(/\w/).all()) expect((await label.boundingBox())?.width).toBeGreaterThan(20);
  await expectNoOverflow(page);
  await expectAccessible(page);
  for (const stop of [1, 2, 3]) await publish(page, `Stop ${stop}.${"\nand on".repeat(12)}`);

  await page.evaluate(() => scrollTo(0, 500));
  await openView(page, "Public");
  await expect(page.getByRole("article").nth(2)).toBeVisible();
  expect(await readScroll(page)).toBe(0);
  await page.evaluate(() => scrollTo(0, 200));
  await openView(page, "Settings");
  await expect(findButton(page, "New post")).toBeHidden();
  await openView(page, "Home");
  await expect.poll(() => readScroll(page)).toBe(500);
  await openView(page, "Public");
  await expect.poll(() => readScroll(page)).toBe(200);

  await findButton(page, "New post").click();
  await expect(page.getByRole("dialog")).toBeVisible();
  await page.goBack();
  await expect(page.getByRole("dialog")).toBeHidden();
  expect(await readScroll(page)).toBe(200);
  await openView(page, "Public");
  expect(await readScroll(page)).toBe(0);
});

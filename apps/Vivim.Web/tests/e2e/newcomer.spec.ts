import type { Locator } from "@playwright/test";
import { createAccount, expect, readDid, test } from "./fixtures.ts";
import { expectVerified, findButton, findRow, openView, publish } from "./support/social.ts";

/** A double click at a person's pace: the page has answered the first click when the second comes. */
async function doubleClick(target: Locator, answer: Locator): Promise<void> {
  await target.click();
  await expect(answer).toBeVisible();
  await target.page().mouse.down({ clickCount: 2 });
  await target.page().mouse.up({ clickCount: 2 });
}

for (const minutes of [3, -3]) {
  test(`a device whose clock is off by ${minutes} minutes joins and posts`, { tag: "@soak" }, async ({ page }) => {
    await page.clock.setSystemTime(Date.now() + minutes * 60_000);
    await createAccount(page, "Tilda");
    const post = await publish(page, "Right on time");
    await page.reload();
    await expectVerified(post);
    await expect(post).toContainText("Tilda");
    await expect(post).toContainText("· now");
  });
}

test("a short DID finds a person, and a double click follows once @soak", async ({ join }) => {
  const did = await readDid(await join("Shoko"));
  const page = await join("Dario");
  const row = findRow(page, "Shoko");
  for (const query of [did.slice(0, 27), did.slice(10, 27)]) {
    await page.goto(`/search?q=${query}`);
    await expect(row).toBeVisible();
  }
  await doubleClick(findButton(row, "Follow"), findButton(row, "Following"));
  await openView(page, "Home");
  // The outbox keeps its order, so an unfollow would be on the chain before this post.
  await publish(page, "After the follow");
  await page.goto(`/profile/${did}/followers`);
  await expect(findRow(page, "Dario")).toBeVisible();
});

test("the composer outlasts a double click and an input method's Escape @soak", async ({ join }) => {
  const page = await join("山田");
  const text = page.getByLabel("Post text");
  await doubleClick(findButton(page, "New post"), text);
  await expect(text).toBeFocused();

  const devTools = await page.context().newCDPSession(page);
  await devTools.send("Input.imeSetComposition", { text: "やま", selectionStart: 2, selectionEnd: 2 });
  await page.keyboard.press("Escape");
  await page.keyboard.insertText("山");
  await expect(text).toHaveValue("山");

  await page.mouse.click(5, 5);
  await expect(text).toBeHidden();
});

test("a view whose file is gone after an upgrade asks for a reload @soak", async ({ page }) => {
  await page.route("**/assets/*-SecondaryRoutes.js", (route) => route.fulfill({ status: 404 }));
  await page.goto("/");
  await openView(page, "Search");
  await expect(page.getByText("The node may have been upgraded")).toBeVisible();
  await page.unrouteAll();
  await findButton(page, "Reload").click();
  await expect(page.getByRole("main", { name: "Search" })).toBeVisible();
});

import { expect, test } from "./fixtures.ts";
import { chooseOption, findButton, openView, publish } from "./support/social.ts";

// Four changes of a bookmark fill it.
test.use({ nodeSettings: "sync.max-bytes = 2000B" });

test("a browser alone frees its full quota @soak", async ({ join }) => {
  const page = await join("Cora Compact");
  const post = await publish(page, "Worth keeping");
  for (let i = 0; i < 9; i++) {
    const sent = page.waitForResponse((response) => response.url().endsWith("/ApplyChanges"));
    await chooseOption(post, i % 2 === 0 ? "Bookmark" : "Remove bookmark");
    await sent;
    // An edit during that synchronisation could cancel the next one.
    await page.evaluate(() => navigator.locks.request("sync", () => undefined));
  }

  await openView(page, "Settings");
  const settings = page.getByRole("region", { name: "Sync" });
  await findButton(settings, "Sync now").click();
  await expect(findButton(settings, "Sync now")).toBeEnabled();
  await expect(settings).toContainText(/Stored changes: [2-5]Waiting edits: 0/);
  await expect(settings).not.toContainText("Last failure");
  await openView(page, "Bookmarks");
  await expect(page.getByRole("main")).toContainText("Worth keeping");
});

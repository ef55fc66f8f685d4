import { existsSync } from "node:fs";
import { expect, expectAccessible, expectNoOverflow, readDid, test } from "./fixtures.ts";
import { CURRENT, locateRelease } from "./support/node.ts";
import { chooseOption, findButton, openView, publish } from "./support/social.ts";

const RELEASED = locateRelease("b4d60a0c");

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

test("Settings names an older device that holds up compaction, and can go on without it @soak", async ({
  join,
  node,
}) => {
  test.skip(!existsSync(RELEASED.cli), "it needs artifacts/releases/b4d60a0c; run tests/release.sh build b4d60a0c");
  const page = await join("Olga Older", { viewport: { width: 360, height: 740 } });
  const { request } = JSON.parse(await node.cli("device", "add", "relic", "--for", await readDid(page), "--json"));
  await openView(page, "Settings");
  await findButton(page, "Approve a device").click();
  await page.getByLabel("Device request").fill(request);
  await page.getByLabel("Device name").fill("relic");
  await findButton(page.getByRole("dialog"), "Approve").click();
  await expect(page.getByRole("list", { name: "Devices" })).toContainText("relic");
  const settings = page.getByRole("region", { name: "Sync" });

  node.programs = RELEASED;
  try {
    await node.cli("draft", "set", "note", "Written on the relic", "--key", "relic");
    await node.cli("sync", "--key", "relic");
    await findButton(settings, "Compact now").click();
    await expect(settings.getByRole("list", { name: "Older devices" })).toContainText("relic, last seen");
    await expectAccessible(page);
    await expectNoOverflow(page);
    await findButton(settings, "Compact anyway").click();
    await findButton(page.getByRole("alertdialog"), "Compact").click();
    await expect(settings).toContainText("Stored changes: 2");
    await expect(settings).not.toContainText("cannot be cleared away");
    await expect(findButton(settings, "Sync now")).toBeEnabled();
    await expect(node.cli("sync", "--key", "relic")).rejects.toThrow(/upgrade it/);
  } finally {
    node.programs = CURRENT;
  }
});

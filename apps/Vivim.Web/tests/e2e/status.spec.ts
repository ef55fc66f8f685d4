import { expect, expectNoOverflow, test } from "./fixtures.ts";

test.use({
  nodeSettings: "genesis { empty-block-interval = 250ms, validators = 4 }",
  viewport: { width: 420, height: 900 },
});

test.beforeEach(async ({ page }) => {
  await page.goto("/status");
  await expect(page.locator("#connection")).toHaveText("live");
});

test("the status page shows the chain advancing, on a phone and in both colour schemes", async ({ page, node }) => {
  const readHeight = async () => Number((await page.locator("#height").innerText()).replaceAll(",", ""));
  await expect.poll(readHeight).toBeGreaterThanOrEqual(2);
  const before = await readHeight();
  await expect.poll(readHeight).toBeGreaterThanOrEqual(before + 3);

  const shownHeight = await readHeight();
  const status = await (await fetch(`${node.url}/v1/status`)).json();
  expect(shownHeight).toBeLessThanOrEqual(Number(status.height));
  await expect(page.locator("#chain")).toHaveText(status.chainId);
  await expect(page.locator("#validators tr")).toHaveCount(4);
  await expect(page.locator("#content")).toContainText("0 (0 MiB)");
  await expect(page.locator("#events")).toContainText("has joined");
  await expectNoOverflow(page);

  const light = await page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  await page.emulateMedia({ colorScheme: "dark" });
  await expect(page.locator("body")).not.toHaveCSS("background-color", light);
});

test("the status page reports a stopped node, and reconnects @soak", async ({ page, node }) => {
  await node.stop();
  await expect(page.locator("#connection")).toHaveText(/^no connection/);
  await node.start();
  await expect(page.locator("#connection")).toHaveText("live");
});

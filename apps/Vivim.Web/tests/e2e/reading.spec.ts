// Reading a chain that `vivim demo seed` has filled.
import { createHash } from "node:crypto";
import { rm } from "node:fs/promises";
import { brotliCompressSync } from "node:zlib";
import type { Page, Response } from "@playwright/test";
import { expect, expectAccessible, expectNoOverflow, readDid, test } from "./fixtures.ts";
import { chooseOption, expectVerified, findButton, findPost, openView } from "./support/social.ts";

const FRAME_HEADER_BYTES = 5;
const CHECKSUM_BYTES = 32;

test.use({ nodeSettings: "# A node of its own, so that the demo's people appear in no other test." });

test.beforeAll(async ({ node }) => {
  await node.start();
  await node.cli("demo", "seed");
});

/** Changes the message in each answer to a call, as a dishonest node would. */
async function alterAnswers(page: Page, method: string, alter: (message: Buffer) => void): Promise<void> {
  await page.route(`**/${method}`, async (route) => {
    const response = await route.fetch();
    const body = await response.body();
    alter(body.subarray(FRAME_HEADER_BYTES, FRAME_HEADER_BYTES + body.readUInt32BE(1)));
    await route.fulfill({ response, body });
  });
}

/** Waits until the single pictures on the screen have taken their own shapes, which moves what is below them. */
async function waitForPictures(page: Page): Promise<void> {
  const countUnshaped = (frames: HTMLElement[]) =>
    frames.filter((frame) => {
      const { top, bottom } = frame.getBoundingClientRect();
      return bottom > 0 && top < innerHeight && frame.childElementCount === 1 && !frame.style.aspectRatio;
    }).length;
  await expect.poll(() => page.locator("article .aspect-video").evaluateAll(countUnshaped)).toBe(0);
}

test("the feed loads at most 230 kB of compressed files, the verifier included @soak", async ({ page }) => {
  const responses: Response[] = [];
  page.on("response", (response) => responses.push(response));
  await page.goto("/");
  await expectVerified(page.getByRole("article").first());
  const files = responses.filter((response) => /^\/($|assets\/|icon)/.test(new URL(response.url()).pathname));
  const bodies = await Promise.all(files.map((file) => file.body()));
  const bytes = bodies.reduce((sum, body) => sum + brotliCompressSync(body).length, 0);
  console.log(`first load: ${bytes} bytes`);
  expect(bytes).toBeLessThanOrEqual(230_000);
});

test("a menu whose code loads after the feed opens at the first key or click @soak", async ({ page }) => {
  await page.goto("/");
  const post = page.getByRole("article").first();
  await expectVerified(post);
  const options = findButton(post, "Post options");
  await options.press("Enter");
  await expect(page.getByRole("menuitem", { name: "Copy link" })).toBeFocused();
  await page.keyboard.press("Escape");
  await expect(options).toBeFocused();
  await findButton(post, "React").click();
  await page.getByRole("menuitemradio", { name: "🎉" }).click();
  await expect(page.getByRole("dialog", { name: "You need an account for that" })).toBeVisible();
});

test("a visitor reads threads and profiles, and Back keeps the scroll position @soak", async ({ page }) => {
  await page.goto("/");
  const post = page.getByRole("article").nth(10);
  await expectVerified(post);
  await post.evaluate((element) => element.scrollIntoView({ block: "center" }));
  await waitForPictures(page);
  const place = await post.boundingBox();
  await post.getByRole("link", { name: "Open thread" }).first().click();
  await expect(page.getByRole("main", { name: "Thread" })).toBeFocused();
  await findButton(page, "Back").click();
  await expect.poll(() => post.boundingBox()).toEqual(place);

  await post.getByRole("link").first().click();
  await findButton(page.getByRole("main", { name: "Profile" }), "Follow").click();
  await expect(page.getByRole("dialog").getByRole("link", { name: "Create account" })).toBeVisible();
  await page.goto(`/post/${"0".repeat(64)}`);
  await expect(page.getByText("This chain has no such post")).toBeVisible();
});

test("a changed text is shown as wrong", async ({ page }) => {
  await alterAnswers(page, "ListPosts", (message) => message.write("knives", message.indexOf("loaves")));
  await page.goto("/");
  const post = findPost(page, "the author wrote another text");
  await expect(findButton(post, "Wrong")).toBeVisible();
  await expect(post).not.toContainText("knives");
  await expect(post.getByRole("button", { name: "Like" })).toBeDisabled();
  await expectVerified(page.getByRole("article").last());
  await page.unrouteAll({ behavior: "wait" });
});

test("a wrong proof is shown as wrong", async ({ page }) => {
  await alterAnswers(page, "ReadFacts", (message) => {
    // It changes the last hash of a Merkle path, and repairs the file's checksum.
    const proof = message.subarray(message.indexOf("VIVIMPRF"), -CHECKSUM_BYTES);
    proof.fill(0, proof.length - 8);
    createHash("sha256")
      .update(proof)
      .digest()
      .copy(message, message.length - CHECKSUM_BYTES);
  });
  await page.goto("/");
  await findButton(page.getByRole("article").first(), "Wrong").click();
  await expect(page.getByRole("dialog")).toContainText("state root");
  await page.unrouteAll({ behavior: "wait" });
});

test("seven tabs share one stream, which passes on when its tab closes @soak", async ({ context, node }) => {
  let streams = 0;
  context.on("request", (request) => {
    if (request.url().endsWith("/SubscribeEvents")) streams++;
  });
  async function openTab(): Promise<Page> {
    const tab = await context.newPage();
    await tab.goto("/");
    await expectVerified(tab.getByRole("article").first());
    return tab;
  }

  const leader = await openTab();
  const others = await Promise.all(Array.from({ length: 6 }, openTab));
  expect(streams).toBe(1);
  await leader.close();
  await node.cli("post", "Seen in every tab", "--key", "demo-mara");
  for (const tab of others) await expect(findButton(tab, "Show new posts")).toBeVisible();
  expect(streams).toBe(2);
});

test("reading works without a secure context @soak", async ({ openBrowser, node }) => {
  const page = await openBrowser({ baseURL: node.url.replace("127.0.0.1", "insecure.test") });
  await page.goto("/");
  await expect(page.getByText("At this address you can only read")).toBeVisible();
  await expectVerified(page.getByRole("article").first());
  await expect(page.getByRole("article").getByRole("img").first()).toBeVisible();
});

test("every view is accessible, light on a desktop and dark on a phone", async ({ join, node }) => {
  const page = await join("Sunniva");
  const post = page.getByRole("article").first();
  const main = page.getByRole("main");

  async function audit(): Promise<void> {
    await expect(page.getByRole("status", { name: "Loading" })).toHaveCount(0);
    for (const { colorScheme, width } of [
      { colorScheme: "dark", width: 390 },
      { colorScheme: "light", width: 1280 },
    ] as const) {
      await page.emulateMedia({ colorScheme });
      await page.setViewportSize({ width, height: 720 });
      await expectAccessible(page);
      await expectNoOverflow(page);
    }
  }

  await audit();
  await openView(page, "Public");
  await audit();
  await findPost(page, "Reply to").first().getByRole("link", { name: "Open thread" }).click();
  await audit();
  await findButton(post, "Verified").click();
  await audit();
  await page.keyboard.press("Escape");
  await chooseOption(post, "Report post");
  await audit();
  await page.keyboard.press("Escape");
  await post.getByRole("button", { name: "Reply" }).click();
  await page.keyboard.type("@mara");
  await expect(page.getByRole("listbox")).toBeVisible();
  await audit();
  await findButton(page, "Close").click();
  await post.getByRole("link").first().click();
  await audit();
  await main.getByRole("link", { name: "following" }).click();
  await audit();
  await openView(page, "Search");
  await main.getByRole("searchbox").fill("loaves");
  await main.getByRole("link", { name: "Search posts instead" }).click();
  await expectVerified(findPost(page, "loaves"));
  await audit();
  await openView(page, "Friends");
  await audit();
  await node.cli("post", "Welcome", "--mention", await readDid(page), "--key", "demo-mara");
  await openView(page, "Notifications 1 unread");
  await expect(page.getByRole("blockquote")).toContainText("@Sunniva");
  await audit();
  await openView(page, "Settings");
  await expect(page.getByText("You have muted nobody.")).toBeVisible();
  await audit();
});

// This test deletes the demo's data, so it comes last.
test("after the node's data is reset, the page offers to reset the browser @soak", async ({ join, node }) => {
  const page = await join("Wanda");
  await expect(page.getByText("Nothing here yet")).toBeVisible();
  await node.stop();
  await rm(`${node.folder}/data`, { recursive: true });
  await node.start();
  await page.reload();
  await expect(page.getByRole("heading", { name: "This node now runs another chain" })).toBeVisible();
  await findButton(page, "Reset this browser").click();
  await findButton(page, "Reset").click();
  await expect(page.getByText("No posts yet")).toBeVisible();
  await expect(page.getByRole("link", { name: "Create account" })).toBeVisible();
});

import { join } from "node:path";
import type { Page } from "@playwright/test";
import { createAccount, expect, readDid } from "./fixtures.ts";
import { createCircle, expectState, openChat, say } from "./support/chat.ts";
import { test } from "./support/cluster.ts";
import { expectVerified, findButton, findPost, openView, submitText } from "./support/social.ts";

const PHOTO = join(import.meta.dirname, "support/gps-photo.jpg");

async function expectPhotoPost(page: Page, path: string): Promise<void> {
  await page.goto(path);
  const post = findPost(page, "Before the outage");
  await expect(post).toContainText("Ann Reader");
  await expect(post.getByAltText("Red above blue")).toHaveJSProperty("naturalHeight", 120);
}

test("people read while their cluster's database is away, and what they write arrives afterwards @soak", async ({
  cluster,
  openBrowser,
}) => {
  const nodes = await cluster.create();
  const page = await openBrowser({ baseURL: nodes[0].url });
  const notice = page.getByText("Messages wait until it is back.");
  await createAccount(page, "Ann Reader");
  const profile = `/profile/${await readDid(page)}`;
  await findButton(page, "New post").click();
  await page.locator("input[type=file]").setInputFiles(PHOTO);
  await page.getByLabel("Alt text").fill("Red above blue");
  await submitText(page, "Before the outage");
  await expectVerified(findPost(page, "Before the outage"));
  await openView(page, "Chat");
  await createCircle(page, "Readers", []);

  await cluster.stopDatabase();

  await test.step("a resident reads, and so does a visitor at either node", async () => {
    for (const path of ["/public", profile, "/search/posts?q=outage", "/"]) await expectPhotoPost(page, path);
    for (const node of nodes) await expectPhotoPost(await openBrowser({ baseURL: node.url }), profile);
  });

  await test.step("a post and a message wait, and nothing asks to send them again", async () => {
    await findButton(page, "New post").click();
    await submitText(page, "During the outage");
    await expect(findPost(page, "During the outage")).toContainText("Waiting to send. The node's database is away");
    await openView(page, "Chat");
    await openChat(page, "Readers");
    await say(page, "Is anybody there?");
    await expect(notice).toBeVisible();
  });

  await cluster.startDatabase();

  await expectState(page, "Is anybody there?", /^(Sent|Delivered)/);
  await expect(notice).toBeHidden();
  await openView(page, "Home");
  await expectVerified(findPost(page, "During the outage"));
});

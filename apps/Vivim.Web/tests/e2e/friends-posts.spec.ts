// Posts for friends: who gets them, what notifies, and what stays after a friendship.
import type { Page } from "@playwright/test";
import { expect, readDid, test } from "./fixtures.ts";
import { choose, confirm, findChat } from "./support/chat.ts";
import { findButton, findPost, findRow, openView, submitText } from "./support/social.ts";

async function postToFriends(page: Page, text: string): Promise<void> {
  await findButton(page, "New post").click();
  await page.getByLabel("Audience").selectOption("friends");
  await submitText(page, text);
}

test("mentions and reactions notify, and a former friend's reply stays with the post @soak", async ({ join }) => {
  const [ada, ben] = await Promise.all([join("Ada Author"), join("Ben Buddy")]);
  const [adaDid, benDid] = await Promise.all([readDid(ada), readDid(ben)]);
  await postToFriends(ada, "Anybody there?");
  await expect(ada.getByText("Only you can read this post")).toBeVisible();
  await expect(findPost(ada, "Anybody there?")).toContainText("you had no friends to send it to");

  await ben.goto(`/profile/${adaDid}`);
  await findButton(ben, "Add friend").click();
  await ada.goto(`/profile/${benDid}`);
  await findButton(ada, "Accept request").click();
  await expect(findButton(ben, "Friends")).toBeVisible();
  await openView(ada, "Home");
  await postToFriends(ada, `Tea with @${benDid}`);
  await expect(findPost(ada, "Tea with")).toContainText("Sent");

  await openView(ben, "Notifications");
  await findRow(ben, "mentioned you").getByRole("link", { name: "Tea with" }).click();
  await choose(findPost(ben, "Tea with"), "Message options", "👍");
  await findButton(findPost(ben, "Tea with"), "Reply").click();
  await ben.getByLabel("Your reply").fill("Gladly");
  await findButton(ben, "Send").click();
  await openView(ada, "Notifications");
  await expect(findRow(ada, "reacted to your post")).toContainText(/👍.*Tea with/);
  await expect(findRow(ada, "replied to you")).toContainText("Gladly");
  await openView(ada, "Chat");
  await expect(findChat(ada, "Ben Buddy")).toBeVisible();

  const profile = await ada.context().newPage();
  await profile.goto(`/profile/${benDid}`);
  await findButton(profile, "Friends").click();
  await confirm(profile, "Unfriend");
  await expect(findButton(ben, "Add friend")).toBeVisible();
  await ada.reload();
  await expect(findChat(ada, "Assistant")).toBeVisible();
  await expect(findChat(ada, "Ben Buddy")).toBeHidden();
  await openView(ada, "Home");
  await expect(findPost(ada, "Tea with").getByRole("list", { name: "Replies" })).toContainText("Gladly");
});

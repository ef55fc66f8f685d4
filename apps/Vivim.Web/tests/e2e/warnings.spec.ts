// Content warnings.
import { expect, readDid, test } from "./fixtures.ts";
import { addDevice, choose, inspect, PHONE } from "./support/chat.ts";
import { chooseOption, expectVerified, findButton, findPost, findRow, openView, submitText } from "./support/social.ts";

const PHOTO = `${import.meta.dirname}/support/gps-photo.jpg`;

test("a warning folds a post, survives a reload and an edit, and passes to a reply @soak", async ({ join }) => {
  const page = await join("Wanda Weiss", PHONE);
  const warning = page.getByRole("textbox", { name: "Content warning" });
  await findButton(page, "New post").click();
  await findButton(page, "Add a content warning").click();
  await warning.fill("x".repeat(201));
  await expect(page.getByRole("alert")).toContainText("at most 200 characters");
  await warning.fill("Spiders");
  await page.locator("input[type=file]").setInputFiles(PHOTO);
  await expect(page.getByAltText("Preview")).toBeVisible();
  await page.reload();
  await findButton(page, "New post").click();
  await expect(warning).toHaveValue("Spiders");
  await inspect(page, "composer");

  const release = Promise.withResolvers<void>();
  await page.route("**/vivim.v1.Content/Publish", (route) => release.promise.then(() => route.continue()));
  await submitText(page, "Eight legs in the bath");
  const post = findPost(page, "Spiders");
  await expect(post).toContainText("Sending");
  await expect(post).not.toContainText("Eight legs");
  release.resolve();
  await expectVerified(post);
  await expect(post).not.toContainText("Eight legs");
  await expect(post.getByRole("img")).toHaveCount(0);
  await inspect(page, "folded");
  await findButton(post, "Show").click();
  await expect(post).toContainText("Eight legs in the bath");
  await expect(post.getByRole("img")).toHaveCount(1);
  const feed = await page.request.get(`/v1/posts?feed=FEED_KIND_PROFILE&subject=${await readDid(page)}`);
  expect((await feed.json()).posts[0]).toMatchObject({ contentWarning: "Spiders", text: "Eight legs in the bath" });

  await chooseOption(post, "Edit post");
  await expect(page.getByLabel("Post text")).toHaveValue("Eight legs in the bath");
  await warning.fill("Spiders, large");
  await findButton(page, "Save").click();
  await expect(post).toContainText("edited");
  await expect(post).not.toContainText("Eight legs");
  await expectVerified(post);
  await findButton(post, "Reply").click();
  await expect(warning).toHaveValue("Spiders, large");
  await expect(findButton(page.getByRole("dialog"), "Reply")).toBeDisabled();
});

test("quotes, notifications, bookmarks and private posts are folded, and a draft's warning travels @soak", async ({
  join,
  openBrowser,
}) => {
  const [page, reader] = await Promise.all([join("Xaver Lenz"), join("Yara Dunn")]);
  const main = reader.getByRole("main");
  await findButton(page, "New post").click();
  await findButton(page, "Add a content warning").click();
  await page.getByRole("textbox", { name: "Content warning" }).fill("Spoiler");
  await submitText(page, `The butler, @${await readDid(reader)}`);
  await openView(reader, "Notifications");
  await expect(findRow(reader, "mentioned you")).toContainText("Spoiler");
  await expect(main).not.toContainText("butler");
  await reader.goto(`/profile/${await readDid(page)}`);
  await expectVerified(findPost(reader, "Spoiler"));
  await chooseOption(findPost(reader, "Spoiler"), "Bookmark");
  await findButton(findPost(reader, "Spoiler"), "Quote").click();
  await submitText(reader, "Do not open this");
  await openView(reader, "Home");
  await expectVerified(findPost(reader, "Do not open this"));
  await expect(main).toContainText("Spoiler");
  await expect(main).not.toContainText("butler");
  await inspect(reader, "quote");
  await openView(reader, "Bookmarks");
  await expect(main).toContainText("Spoiler");
  await expect(main).not.toContainText("butler");

  const phone = await openBrowser(PHONE);
  await addDevice(page, phone);
  await openView(page, "Home");
  await findButton(page, "New post").click();
  await findButton(page, "Add a content warning").click();
  await page.getByRole("textbox", { name: "Content warning" }).fill("Health");
  await page.getByLabel("Post text").fill("A broken toe");
  await page.keyboard.press("Escape");
  const warning = phone.getByRole("textbox", { name: "Content warning" });
  await expect(async () => {
    await phone.reload();
    await findButton(phone, "New post").click();
    await expect(warning).toHaveValue("Health", { timeout: 3_000 });
  }).toPass({ timeout: 30_000 });
  await expect(phone.getByLabel("Post text")).toHaveValue("A broken toe");
  await phone.getByLabel("Audience").selectOption("friends");
  await findButton(phone, "Post").click();

  const post = findPost(phone, "Health").first();
  await expect(post).toContainText("Friends");
  await expect(post).not.toContainText("toe");
  await choose(post, "Message options", "Edit");
  await expect(warning).toHaveValue("Health");
  await phone.getByLabel("New text").fill("Two broken toes");
  await findButton(phone, "Save").click();
  await post.getByText("Edited").click();
  await expect(post).not.toContainText("toe");
  await findButton(post, "Reply").click();
  await expect(warning).toHaveValue("Health");
  await expect(phone.getByRole("alertdialog")).not.toContainText("toe");
  await phone.getByLabel("Your reply").fill("It heals");
  await findButton(phone, "Send").click();
  await expect(findPost(phone, "Health")).toHaveCount(2);
  await expect(phone.getByRole("main")).not.toContainText(/toe|It heals/);
  await findButton(post, "Show").click();
  await expect(post).toContainText("It heals");
  await inspect(phone, "private");
});

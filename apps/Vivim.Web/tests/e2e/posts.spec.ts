import { expect, expectAccessible, expectNoOverflow, test } from "./fixtures.ts";
import { chooseOption, expectVerified, findButton, findPost, openView, publish, submitText } from "./support/social.ts";

test("a post is liked, edited, quoted, answered and deleted @soak", async ({ join }) => {
  const page = await join("Jolene");
  const original = await publish(page, "Tpyo in the almanac");

  await test.step("a reaction shows before the node has it", async () => {
    const release = Promise.withResolvers<void>();
    await page.route("**/Submit", (route) => release.promise.then(() => route.continue()));
    await findButton(original, "Like").click();
    await expect(findButton(original, "Like 1")).toHaveAttribute("aria-pressed", "true");
    release.resolve();
    await findButton(original, "React").click();
    await page.getByRole("menuitemradio", { name: "🎉" }).click();
  });

  await chooseOption(original, "Edit post");
  await submitText(page, "Typo in the almanac");
  const post = findPost(page, "Typo in the almanac").last();
  await expect(post).toContainText("edited");
  await page.reload();
  await expectVerified(post);
  await expect(findButton(post, "React 🎉 1")).toBeVisible();
  await expect(findButton(post, "Like")).toHaveAttribute("aria-pressed", "false");

  await findButton(post, "Quote").click();
  await submitText(page, "Worth repeating");
  await expectVerified(findPost(page, "Worth repeating"));
  await page.getByRole("blockquote").getByText("Typo in the almanac").click();
  await findButton(post, "Reply").click();
  await submitText(page, "Which page?");
  await findButton(findPost(page, "Which page?"), "Reply").click();
  await submitText(page, "Page nine");
  const nested = page.getByRole("list", { name: "Replies" }).getByRole("list").getByRole("article");
  await nested.getByRole("link", { name: "Open thread" }).click();
  await expect(page.getByRole("article")).toHaveText([/almanac/, /Which page/, /Page nine/]);

  await chooseOption(post, "Delete post");
  await findButton(page, "Delete").click();
  await expect(page.getByText("This post has been deleted.")).toBeVisible();
  await openView(page, "Home");
  await expect(page.getByRole("blockquote")).toBeHidden();
  await expect(findPost(page, "Worth repeating")).toContainText("This post has been deleted.");
});

test("a draft survives closing and reloading, and a refused post keeps its text @soak", async ({ join }) => {
  const page = await join("Lorcan");
  const tooLong = "é".repeat(4_001);
  await findButton(page, "New post").click();
  await page.getByLabel("Post text").fill(tooLong);
  await page.keyboard.press("Escape");
  await expect(findButton(page, "New post")).toBeFocused();
  await page.reload();
  await findButton(page, "New post").click();
  await expect(page.getByLabel("Post text")).toHaveValue(tooLong);
  await expect(page.getByRole("alert")).toHaveText("The text is 2 bytes too long.");
  await expect(findButton(page, "Post")).toBeDisabled();

  await submitText(page, `Hello, did:vivim:b${"a".repeat(52)}`);
  await expect(findPost(page, "Hello,")).toContainText("a DID that nobody on this chain has");
  await page.getByRole("link", { name: "1 not sent" }).click();
  for (const colorScheme of ["dark", "light"] as const) {
    await page.emulateMedia({ colorScheme });
    await expectAccessible(page);
  }
  await findButton(page, "Discard").click();
  await findButton(page.getByRole("alertdialog"), "Discard").click();
  await expect(page.getByText("Everything is sent")).toBeVisible();
  await findButton(page, "New post").click();
  await expect(page.getByLabel("Post text")).toBeEmpty();
});

test("HTML, javascript: links and bidi marks stay text", async ({ join }) => {
  const page = await join("Mallory", { viewport: { width: 390, height: 800 } });
  await openView(page, "Profile");
  await findButton(page, "Edit profile").click();
  await page.getByLabel("Name").fill(`\u200f<b>\u2069\u202e${"W".repeat(50)}`);
  await findButton(page, "Save").click();
  const markup = `<img src=x onerror=alert(1)> <a href="javascript:alert(1)">a</a> javascript:alert(1)`;
  await findButton(page, "New post").click();
  await submitText(page, `${markup} \u202egpj.exe ${"w".repeat(100)}`);

  const post = findPost(page, `${markup} \ufffdgpj.exe`);
  await expectVerified(post);
  await expect(post.getByRole("paragraph").locator("*")).toHaveCount(0);
  const time = post.getByRole("link", { name: "Open thread" });
  await expect(time).toBeInViewport({ ratio: 1 });
  const nameEnd = await post.getByText("<b>\ufffd\ufffdW").evaluate((name) => name.getBoundingClientRect().right);
  expect((await time.boundingBox())?.x).toBeGreaterThan(nameEnd);
  await expectNoOverflow(page);
});

test("a post written while the node is down is sent once, despite a double click and a lost answer", async ({
  join,
  node,
}) => {
  const page = await join("Odile");
  await publish(page, "Before the outage");
  const otherTab = await page.context().newPage();
  await otherTab.goto("/");
  await expectVerified(findPost(otherTab, "Before the outage"));

  await node.stop();
  await findButton(page, "New post").click();
  await page.getByLabel("Post text").fill("During the outage");
  // Both clicks land before the button is disabled.
  await findButton(page, "Post").evaluate((button: HTMLElement) => {
    button.click();
    button.click();
  });
  await expect(findPost(page, "During the outage")).toContainText("Waiting to send");
  await expect(findPost(otherTab, "During the outage")).toContainText("Waiting to send");
  // The same words once more are another post.
  for (const count of [1, 2]) {
    await findButton(page, "New post").click();
    await submitText(page, "Goal!");
    await expect(findPost(page, "Goal!")).toHaveCount(count);
  }

  // The node takes the transaction, but the sending tab closes before it learns of that.
  const submitted = Promise.withResolvers<unknown>();
  await page.route("**/GetTransaction", submitted.resolve);
  await node.start();
  await submitted.promise;
  await page.close();

  // The outbox sends in order, so a duplicate would come before this post.
  await publish(otherTab, "After the outage");
  await otherTab.reload();
  await expect(otherTab.getByRole("article")).toHaveText([/After/, /Goal/, /Goal/, /During/, /Before/]);
});

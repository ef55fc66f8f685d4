// No form saves an old draft over what another device has saved.
import type { Page } from "@playwright/test";
import { expect, expectAccessible, test } from "./fixtures.ts";
import { choose, createCircle, expectState, findMessage, say } from "./support/chat.ts";
import { chooseOption, expectVerified, findButton, findPost, openView, submitText } from "./support/social.ts";
import { addBrowser, joinAtCli } from "./support/two-devices.ts";

const findNewer = (page: Page, part: string) => page.getByRole("status", { name: `Newer ${part}` });

test("a profile's draft follows another device, and asks before it replaces a change", async ({ page, node }) => {
  const alma = await joinAtCli(node, "alma");
  await Promise.all([addBrowser(alma, page), alma.run("profile", "set", "Alma", "--about", "Potter")]);
  await openView(page, "Profile");
  const about = page.getByRole("region", { name: "About" });
  await expect(about).toContainText("Potter");
  await findButton(page, "Edit profile").click();
  await page.getByLabel("About you").fill("Potter and poet");
  await page.keyboard.press("Escape");

  await alma.run("profile", "set", "Alma Berg", "--about", "Baker");
  await findButton(page, "Edit profile").click();
  await expect(findNewer(page, "text about you")).toContainText("Baker");
  await expect(page.getByLabel("Name")).toHaveValue("Alma Berg");
  await expect(page.getByRole("textbox", { name: "About you" })).toHaveValue("Potter and poet");
  await expect(findButton(page, "Save")).toBeDisabled();
  await findButton(page, "Keep my version").click();
  await findButton(page, "Save").click();
  await expect(about).toContainText(/Alma Berg.*Potter and poet/);
});

test("an edit asks in its form, and again if it has waited in the outbox @soak", async ({ page, node }) => {
  const bo = await joinAtCli(node, "bo");
  const [id] = await Promise.all([bo.post("Lunch at noon"), addBrowser(bo, page)]);
  await page.goto(`/post/${id}`);
  const post = findPost(page, "Lunch");
  const box = page.getByLabel("Post text");

  await test.step("a revision arrives while the form is open", async () => {
    await expectVerified(post);
    await chooseOption(post, "Edit post");
    await box.fill("Lunch at one");
    await bo.run("edit", id, "Lunch at two");
    await expect(findNewer(page, "text")).toContainText("Lunch at two");
    await expect(findButton(page, "Save")).toBeDisabled();
    await expectAccessible(page);
    await page.reload();
    await expectVerified(post);
    await chooseOption(post, "Edit post");
    await expect(box).toHaveValue("Lunch at one");
    await findButton(page, "Drop my version").click();
    await expect(box).toHaveValue("Lunch at two");
  });

  await test.step("a revision overtakes the outbox", async () => {
    await page.context().setOffline(true);
    await submitText(page, "Lunch at three");
    await bo.run("edit", id, "Lunch at four");
    await page.context().setOffline(false);
    await expect(post).toContainText("Lunch at four");
    await page.getByRole("link", { name: "1 not sent" }).click();
    await expect(page.getByRole("main")).toContainText(/Lunch at three.*Another device has changed this/);
    await findButton(page, "Try again").click();
    await expect(page.getByText("Everything is sent")).toBeVisible();
    await page.goBack();
    await expect(post).toContainText("Lunch at three");
  });
});

test("the edit of a message asks too, and an untouched name of a circle follows @soak", async ({ join }) => {
  const page = await join("Cora Chorister");
  await page.goto("/chat");
  await createCircle(page, "Choir", []);
  await say(page, "Rehearsal on Monday");
  await expectState(page, "Rehearsal", "Sent");
  const other = await page.context().newPage();
  await other.goto(page.url());

  for (const [tab, day] of [
    [page, "Tuesday"],
    [other, "Friday"],
  ] as const) {
    await choose(findMessage(tab, "Rehearsal"), "Message options", "Edit");
    await tab.getByLabel("New text").fill(`Rehearsal on ${day}`);
  }
  await findButton(other, "Save").click();
  await expect(findNewer(page, "text")).toContainText("Friday");
  await findButton(page, "Save").click();
  await expect(page.getByRole("alert")).toContainText("First choose");
  await findButton(page, "Cancel").click();

  for (const tab of [page, other]) await choose(tab, "Conversation options", "Rename the circle");
  await other.getByLabel("Circle name").fill("Band");
  await findButton(other, "Rename").click();
  await expect(page.getByLabel("Circle name")).toHaveValue("Band");
});

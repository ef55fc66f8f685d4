import { fileURLToPath } from "node:url";
import { expect, expectAccessible, expectNoOverflow, readDid, test } from "./fixtures.ts";
import { confirmWithReason, reportPost } from "./support/moderation.ts";
import { admit, findPanel } from "./support/operate.ts";
import { expectVerified, findButton, findPost, openView, submitText } from "./support/social.ts";

const TEXT = "Stolen <b>bicycles</b> for sale";

test("a moderator takes a reported post down, and grants its author's appeal @soak", async ({ join, node, page }) => {
  const [author, reader] = await Promise.all([join("Ragnar"), join("Rosalind")]);
  await findButton(author, "New post").click();
  await author.locator("input[type=file]").setInputFiles(fileURLToPath(import.meta.resolve("./support/gps-photo.jpg")));
  await expect(author.getByRole("dialog").locator("img")).toBeVisible();
  await submitText(author, TEXT);
  await expectVerified(findPost(author, TEXT));
  await openView(reader, "Public");
  await reportPost(findPost(reader, TEXT), "One is <i>mine</i>");

  await page.setViewportSize({ width: 390, height: 900 });
  await page.goto("/operate");
  await admit(page, node, "--moderate-only", "--name", "Mona");
  await expect(page.getByRole("navigation", { name: "Dashboard" }).getByRole("link")).toHaveText(["Moderation"]);
  const item = findPost(page, TEXT);
  await expect(item).toContainText(/Ragnar.*Rosalind.*One is <i>mine<\/i>/);
  const picture = item.getByAltText("Attached picture");
  await expect(picture).toHaveJSProperty("naturalWidth", 80);
  const pictureUrl = (await item.getByRole("link", { name: "Attached picture" }).getAttribute("href"))!;
  await expectAccessible(page);
  await expectNoOverflow(page);
  await findButton(item, "Take down").click();
  await confirmWithReason(page, "Take down", "No stolen goods");
  await expect(findPanel(page, "Takedowns")).toContainText("Mona");
  await expect(item).toBeHidden();
  expect((await page.request.get(pictureUrl)).status()).toBe(404);
  expect(await node.cli("events", "--type", "REPORTED", "--json")).not.toContain(await readDid(reader));

  await author.reload();
  await author.getByRole("link", { name: "See the decision" }).click();
  await expect(author.getByText("No stolen goods")).toBeVisible();
  await findButton(author, "Appeal").click();
  await confirmWithReason(author, "Send appeal", "That is my band's name");
  await expect(author.getByText("Your appeal waits")).toBeVisible();

  await page.reload();
  await expect(item).toContainText("That is my band's name");
  await expect(picture).toHaveJSProperty("naturalWidth", 80);
  await findButton(item, "Grant appeal").click();
  await confirmWithReason(page, "Lift", "");
  await reader.reload();
  await expectVerified(findPost(reader, TEXT));
  expect((await page.request.get(pictureUrl)).status()).toBe(200);
});

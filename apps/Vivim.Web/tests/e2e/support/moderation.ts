import type { Locator, Page } from "@playwright/test";
import { expect } from "../fixtures.ts";
import type { TestNode } from "./node.ts";
import { chooseOption, findButton } from "./social.ts";

type Reported = { text: string; pictures: unknown[]; isProven: boolean };

/** Sends a private report of a post. */
export async function reportPost(post: Locator, comment: string): Promise<void> {
  const page = post.page();
  await chooseOption(post, "Report post");
  await page.getByLabel("Illegal content").check();
  await page.getByLabel("Comment").fill(comment);
  await findButton(page, "Send report").click();
  await expect(page.getByText("The moderators have your report.")).toBeVisible();
}

/** Fills the open dialog's reason in, and confirms. */
export async function confirmWithReason(page: Page, button: string, reason: string): Promise<void> {
  const dialog = page.getByRole("alertdialog");
  await dialog.getByLabel("Reason").fill(reason);
  await findButton(dialog, button).click();
  await expect(dialog).toBeHidden();
}

/** Lists the text, the number of pictures and the verdict of each message that is reported about a person. */
export async function listReported(node: TestNode, person: string): Promise<unknown[]> {
  const queue: { items: { reports: { target: string; messages: Reported[] }[] }[] } = JSON.parse(
    await node.cli("moderation", "queue", "--key", "data/keys/operator.key", "--json"),
  );
  return queue.items
    .flatMap(({ reports }) => reports.filter(({ target }) => target === person))
    .flatMap(({ messages }) => messages.map(({ text, pictures, isProven }) => [text, pictures.length, isProven]));
}

import type { Locator, Page } from "@playwright/test";
import { expect } from "../fixtures.ts";
import { chooseOption, findButton } from "./social.ts";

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

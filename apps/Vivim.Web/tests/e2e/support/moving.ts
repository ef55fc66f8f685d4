// What a user does to take an account to another operator.
import { readFileSync } from "node:fs";
import { expect, type Page } from "@playwright/test";
import { findButton, openView } from "./social.ts";

/** Returns the zip file of an export. */
export async function downloadExport(page: Page, { withPrivate = false } = {}): Promise<Buffer> {
  await openView(page, "Settings");
  if (withPrivate) await page.getByLabel("Add my messages and notes").check();
  const [download] = await Promise.all([page.waitForEvent("download"), findButton(page, "Download export").click()]);
  return readFileSync(await download.path());
}

/** Confirms a move in the open settings. */
export async function moveHere(page: Page): Promise<void> {
  await findButton(page, "Move here").click();
  await expect(page.getByRole("alertdialog")).toContainText(/stays? behind/);
  await findButton(page.getByRole("alertdialog"), "Move").click();
}

/** Moves with an export, and waits for the outcome. */
export async function moveWith(page: Page, buffer: Buffer, code: string, outcome: string): Promise<void> {
  await openView(page, "Settings");
  await page.getByLabel("Your export").setInputFiles({ name: "account.zip", mimeType: "application/zip", buffer });
  await page.getByLabel("Recovery code").fill(code);
  await moveHere(page);
  await expect(page.getByRole("region", { name: "Move" })).toContainText(outcome);
}

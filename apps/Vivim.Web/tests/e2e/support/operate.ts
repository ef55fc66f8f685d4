import type { Locator, Page } from "@playwright/test";
import { expect, readCopyable } from "../fixtures.ts";
import type { TestNode } from "./node.ts";

/** Runs the command that the page shows, waits for the dashboard, and returns the browser's code. */
export async function admit(page: Page, node: Pick<TestNode, "cli">, ...options: string[]): Promise<string> {
  const command = await readCopyable(page, "Command");
  const code = command.replace("vivim operator admit ", "");
  await node.cli("operator", "admit", code, ...options);
  await expect(page.getByText("Admitted until")).toBeVisible();
  return code;
}

/** Finds a panel of the dashboard by its title. */
export function findPanel(page: Page, name: string): Locator {
  return page.getByRole("region", { name, exact: true });
}

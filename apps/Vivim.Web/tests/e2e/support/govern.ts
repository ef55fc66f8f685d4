// What a validator does at the command line, and where `/govern` shows it.
import type { Locator, Page } from "@playwright/test";
import type { TestNode } from "./node.ts";

/** Makes a command act with the key and the tokens of the node's validator. */
export const VALIDATOR_KEY = ["--key", "data/keys/validator.key"];

/** Proposes with the validator's tokens, and returns the proposal's number. */
export async function propose(node: TestNode, ...args: string[]): Promise<string> {
  const proposal = JSON.parse(await node.cli("gov", "propose", ...args, ...VALIDATOR_KEY, "--json")) as { id: string };
  return proposal.id;
}

/** The items of the list with exactly this name. */
export function findItems(page: Page, list: string): Locator {
  return page.getByRole("list", { name: list, exact: true }).getByRole("listitem");
}

/** The value of a labelled figure. */
export function findFigure(page: Page, label: string): Locator {
  return page.locator(`dt:text-is("${label}") + dd`);
}

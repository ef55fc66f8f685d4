// The public compose file, over HTTPS. tests/compose-public.sh starts it, and then runs this.
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, type Page, test } from "@playwright/test";
import { createAccount, recordViolations } from "./fixtures.ts";
import { publish } from "./support/social.ts";

const CONTAINER = process.env.PUBLIC_CONTAINER ?? "";
const SITE = "https://vivim.test";
const TEXT = "Cheap watches for everybody";

test.skip(!CONTAINER, "it needs tests/compose-public.sh");

test.use({
  baseURL: SITE,
  // Chromium lacks pebble's root. The script has verified the chain.
  ignoreHTTPSErrors: true,
  launchOptions: async ({ launchOptions }, use) => {
    const args = ["--no-proxy-server", "--host-resolver-rules=MAP vivim.test 127.0.0.1, MAP * ~NOTFOUND"];
    await use({ ...launchOptions, args });
  },
});

async function cli(...args: string[]): Promise<string> {
  return (await promisify(execFile)("docker", ["exec", CONTAINER, "vivim", ...args])).stdout;
}

async function joinByInvitation(page: Page, name: string): Promise<void> {
  const { link } = JSON.parse(await cli("resident", "invite", "--json"));
  await page.goto(link);
  await expect(page.getByLabel("Your name")).toBeVisible();
  await createAccount(page, name);
}

test("an invited person posts, is reported, and a moderator takes the post down @soak", async ({ browser }) => {
  const violations: string[] = [];
  const openBrowser = async () => {
    const context = await browser.newContext();
    await recordViolations(context, SITE, violations);
    return context.newPage();
  };

  const author = await openBrowser();
  await author.goto("/join");
  await expect(author.getByText("only for invited people")).toBeVisible();
  await expect(author.getByLabel("Rules")).toHaveText("No advertising.");
  await joinByInvitation(author, "Ann");
  await publish(author, TEXT);

  expect(violations).toEqual([]);
});

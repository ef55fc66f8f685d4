// The public compose file, over HTTPS. Vivim.Tests/scripts/compose-public.sh starts it, and then runs this.
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, type Page, test } from "@playwright/test";
import { createAccount, recordViolations } from "./fixtures.ts";
import { confirmWithReason, reportPost } from "./support/moderation.ts";
import { admit, findPanel } from "./support/operate.ts";
import { findButton, findPost, openView, publish } from "./support/social.ts";

const CONTAINER = process.env.PUBLIC_CONTAINER ?? "";
const SITE = "https://vivim.test";
const TEXT = "Cheap watches for everybody";

test.skip(!CONTAINER, "it needs Vivim.Tests/scripts/compose-public.sh");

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

/** Tells for each path whether a program that runs no script finds the post's text there. */
function findText(page: Page, paths: string[]): Promise<boolean[]> {
  const read = (path: string) => page.evaluate(async (url) => (await fetch(url)).text(), path);
  return Promise.all(paths.map(async (path) => (await read(path)).includes(TEXT)));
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

  const reader = await openBrowser();
  await joinByInvitation(reader, "Ben");
  await openView(reader, "Public");
  await reportPost(findPost(reader, TEXT), "They are stolen");
  const list = "/v1/posts?feed=FEED_KIND_PUBLIC";
  const { posts } = await reader.evaluate(async (url) => (await fetch(url)).json(), list);
  const paths = [list, `/post/${posts[0].id}`, `/profile/${posts[0].author}/feed.atom`];
  expect(await findText(reader, paths)).toEqual([true, true, true]);

  const moderator = await openBrowser();
  await moderator.goto("/operate");
  await admit(moderator, { cli }, "--moderate-only", "--name", "Mona");
  await findButton(findPost(moderator, TEXT), "Take down").click();
  await confirmWithReason(moderator, "Take down", "No stolen goods");
  await expect(findPanel(moderator, "Takedowns")).toContainText("Mona");

  expect(await findText(reader, paths)).toEqual([false, false, false]);
  expect(violations).toEqual([]);
});

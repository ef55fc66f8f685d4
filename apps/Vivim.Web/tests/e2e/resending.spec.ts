// A browser sends again what its node has lost.
import { rmSync } from "node:fs";
import { join } from "node:path";
import { createAccount, expect, test } from "./fixtures.ts";
import { recover } from "./support/chat.ts";
import { BACKUPS } from "./support/node.ts";
import { chooseOption, findButton, findPost, openView, publish } from "./support/social.ts";

test.use({ nodeSettings: BACKUPS });

test("an open page repeats its recovery and its deletion after a restore without the log @soak", async ({
  page: thief,
  node,
  openBrowser,
}) => {
  const code = await createAccount(thief, "Alma");
  await publish(thief, "A regret");
  await publish(thief, "A keeper");
  const restore = await node.backUp();
  const owner = await openBrowser();
  await recover(owner, code);
  await publish(owner, "Lost for good");
  await chooseOption(findPost(owner, "A regret"), "Delete post");
  await findButton(owner, "Delete").click();
  await expect.poll(() => node.cli("feed", "--public")).not.toContain("A regret");
  // The journal has the deletion only once the page has seen its proof.
  await owner.goto("/outbox");
  await expect(owner.getByText("Everything is sent")).toBeVisible();
  await openView(owner, "Home");

  await restore();

  const listPosts = async () => (await node.cli("feed", "--public")).match(/A regret|A keeper|Lost for good/g);
  await expect.poll(listPosts, { timeout: 60_000 }).toEqual(["A keeper"]);
  await publish(owner, "It is me");
  await thief.reload();
  await expect(thief.getByText("This browser has lost access to your account.")).toBeVisible();
});

test("a page gives its texts again to an operator that has lost them @soak", async ({ page, node }) => {
  await createAccount(page, "Tess Texter");
  await publish(page, "Worth keeping");
  await node.stop("SIGTERM");
  for (const name of ["content", "content.db", "feeds.db"]) {
    for (const suffix of ["", "-wal", "-shm"]) {
      rmSync(join(node.folder, "data", name + suffix), { recursive: true, force: true });
    }
  }

  await node.start();

  await expect.poll(() => node.cli("feed", "--public"), { timeout: 60_000 }).toMatch(/Tess Texter[^]*Worth keeping/);
});

import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join as joinPath } from "node:path";
import { unzipSync } from "fflate";
import { createAccount, expect, expectAccessible, readDid, test } from "./fixtures.ts";
import { choose, createCircle, findMessage, openChat, recover, say } from "./support/chat.ts";
import { TestNode } from "./support/node.ts";
import { chooseOption, expectVerified, findButton, findPost, openView, publish, submitText } from "./support/social.ts";

const PEERS = `peers.listen = "/ip4/127.0.0.1/tcp/0", peers.discovery.mdns = false`;

test.use({ nodeSettings: PEERS });

test("a person exports, outlives their operator, and imports at the command line @soak", async ({
  page,
  node,
  join,
  openBrowser,
}) => {
  const peers = await node.cli("peers", "list", "--json", "--key", "data/keys/operator.key");
  const address = /\/ip4\/[\w./]+\/p2p\/\w+/.exec(peers)?.[0];
  await using old = new TestNode(`${PEERS}, peers.connect = "${address}", state-sync.enabled = false`);
  mkdirSync(joinPath(old.folder, "data"), { mode: 0o700 });
  cpSync(joinPath(node.folder, "data/genesis"), joinPath(old.folder, "data/genesis"));
  await old.start();
  const friend = await join("Fred Friend");
  const before = await openBrowser({ baseURL: old.url });
  const code = await createAccount(before, "Mona Mover");

  await test.step("a circle at the old operator", async () => {
    await openView(friend, "Chat");
    await openView(before, "Chat");
    await createCircle(before, "Neighbours", [await readDid(friend)]);
    await openChat(friend, "Neighbours");
    await findButton(friend, "Join").click();
    await say(friend, "Hello from afar");
    await expect(findMessage(before, "Hello from afar")).toBeVisible();
    await openView(friend, "Home");
  });

  await test.step("the export at the old operator", async () => {
    await publish(friend, "Too loud");
    await openView(before, "Public");
    await chooseOption(findPost(before, "Too loud"), "Mute account");
    await openView(before, "Home");
    await findButton(before, "New post").click();
    await before
      .getByRole("dialog")
      .locator("input[type=file]")
      .setInputFiles(joinPath(import.meta.dirname, "support/gps-photo.jpg"));
    await before.getByLabel("Alt text").fill("Red above blue");
    await submitText(before, "First words");
    await expectVerified(findPost(before, "First words"));
    await chooseOption(findPost(before, "First words"), "Edit");
    await submitText(before, "Better words");
    await expectVerified(findPost(before, "Better words"));
    await chooseOption(findPost(before, "Better words"), "Bookmark");
    await openView(before, "Settings");
    const [download] = await Promise.all([
      before.waitForEvent("download"),
      findButton(before, "Download export").click(),
    ]);
    await expect(before.getByRole("region", { name: "Export" })).toContainText("No file is missing");
    mkdirSync(joinPath(node.folder, "vivim-account/files"), { recursive: true });
    for (const [path, bytes] of Object.entries(unzipSync(readFileSync(await download.path())))) {
      writeFileSync(joinPath(node.folder, path), bytes);
    }
    await before.close();
  });

  await test.step("the move lists what is missing, and messages arrive", async () => {
    await old.stop();
    await recover(page, code);
    await findButton(page, "Move here").click();
    await expect(page.getByRole("list", { name: "Missing files" })).toContainText("Attachment of a post");
    await expectAccessible(page);
    await friend.goto(`/chat/${await readDid(page)}`);
    await say(friend, "Welcome");
    await openView(page, "Chat");
    await openChat(page, "Fred Friend");
  });

  await test.step("a member leaves the circle while its home is away", async () => {
    await openChat(friend, "Neighbours");
    await choose(friend, "Conversation options", "Leave the circle");
    await findButton(friend, "Leave").click();
    await expect(friend.getByText("You have left this circle. Its operator is away.")).toBeVisible();
  });

  await test.step("another try collects the rest", async () => {
    await old.start();
    await openView(page, "Settings");
    await expect(async () => {
      await findButton(page, "Move here").click();
      await expect(page.getByText("This operator keeps 4 texts and files")).toBeVisible({ timeout: 10_000 });
    }).toPass({ timeout: 40_000 });
    // The home learns of the leaving at a later synchronisation.
    await expect(friend.getByText("You are not in this circle.")).toBeVisible({ timeout: 90_000 });
    await old.stop();
  });

  await test.step("the command line takes the export", async () => {
    writeFileSync(joinPath(node.folder, "code"), code, { mode: 0o600 });
    await node.cli("id", "recover", "mona", "--recovery", "code");
    const imported = JSON.parse(await node.cli("account", "import", "vivim-account", "--key", "mona", "--json"));
    expect(imported).toMatchObject({ posts: 1, files: 4, preferences: 1, operations: 1, missing: [] });
  });
});

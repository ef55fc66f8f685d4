import { writeFileSync } from "node:fs";
import { join as joinPath } from "node:path";
import { createAccount, expect, expectAccessible, readDid, test } from "./fixtures.ts";
import {
  choose,
  createCircle,
  expectState,
  findMessage,
  openChat,
  recover,
  registerAtCli,
  say,
} from "./support/chat.ts";
import { hasArchivedAll } from "./support/message-store.ts";
import { downloadExport, moveHere, moveWith } from "./support/moving.ts";
import { chooseOption, expectVerified, findButton, findPost, openView, publish, submitText } from "./support/social.ts";

const PHOTO = joinPath(import.meta.dirname, "support/gps-photo.jpg");
const PEERS = `peers.listen = "/ip4/127.0.0.1/tcp/0", peers.discovery.mdns = false`;

test.use({ nodeSettings: PEERS });

test("a person exports, outlives their operator, and imports at the command line @soak", async ({
  page,
  node,
  join,
  openBrowser,
}) => {
  await using old = await node.createPeer(PEERS);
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
    await before.getByRole("dialog").locator("input[type=file]").setInputFiles(PHOTO);
    await before.getByLabel("Alt text").fill("Red above blue");
    await submitText(before, "First words");
    await expectVerified(findPost(before, "First words"));
    await chooseOption(findPost(before, "First words"), "Edit");
    await submitText(before, "Better words");
    await expectVerified(findPost(before, "Better words"));
    await chooseOption(findPost(before, "Better words"), "Bookmark");
    const zip = await downloadExport(before);
    await expect(before.getByRole("region", { name: "Export" })).toContainText("No file is missing");
    writeFileSync(joinPath(node.folder, "mona.zip"), zip);
    await before.close();
  });

  await test.step("the move lists what is missing, and messages arrive", async () => {
    await old.stop();
    await recover(page, code);
    await moveHere(page);
    await expect(page.getByRole("list", { name: "Missing files" })).toContainText("Attachment of a post");
    await expect(page.getByText("come only with an export")).toBeVisible();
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
      await moveHere(page);
      await expect(page.getByText("This operator keeps 3 texts and files")).toBeVisible({ timeout: 10_000 });
    }).toPass({ timeout: 40_000 });
    // The home learns of the leaving at a later synchronisation.
    await expect(friend.getByText("You are not in this circle.")).toBeVisible({ timeout: 90_000 });
    await old.stop();
  });

  await test.step("the command line takes the export", async () => {
    writeFileSync(joinPath(node.folder, "code"), code, { mode: 0o600 });
    await node.cli("id", "recover", "mona", "--recovery", "code");
    const asMona = (...args: string[]) => node.cli(...args, "--key", "mona", "--json");
    const imported = JSON.parse(await asMona("account", "import", "mona.zip", "--recovery", "code"));
    expect(imported).toMatchObject({ posts: 1, files: 3, preferences: 1, missing: [], lacks: [] });
    expect(await asMona("messages", "circle:Neighbours")).toContain("Hello from afar");
    // The other operations are read marks, whose number depends on timing.
    expect(imported.operations).toBeGreaterThan(0);
    expect(JSON.parse(await asMona("bookmark", "list")).bookmarks).toHaveLength(1);
  });
});

test("an export takes a browser's history and circles to another operator @soak", async ({
  page,
  node,
  join,
  openBrowser,
}) => {
  test.slow();
  await using old = await node.createPeer(PEERS);
  await old.start();
  const friend = await join("Finn Friend");
  const before = await openBrowser({ baseURL: old.url });
  const code = await createAccount(before, "Olga Owner");
  const neighbour = await openBrowser({ baseURL: old.url });
  const neighbourCode = await createAccount(neighbour, "Nina Neighbour");
  const pest = await registerAtCli(node, "pest");

  await test.step("a circle with a replica, one without, a contact, a block and a bookmark", async () => {
    for (const [member, name] of [
      [friend, "Choir"],
      [neighbour, "Street"],
    ] as const) {
      await openView(member, "Chat");
      await openView(before, "Chat");
      await createCircle(before, name, [await readDid(member)]);
      await openChat(member, name);
      await findButton(member, "Join").click();
      await say(member, `Secret of the ${name}`);
      await expect(findMessage(before, `Secret of the ${name}`)).toBeVisible();
    }
    await neighbour.goto(`/chat/${await readDid(before)}`);
    const [chooser] = await Promise.all([
      neighbour.waitForEvent("filechooser"),
      neighbour.getByRole("button", { name: "Attach" }).click(),
    ]);
    await chooser.setFiles(PHOTO);
    await say(neighbour, "Secret picture");
    await before.goto(`/chat/${await readDid(neighbour)}`);
    await Promise.all([before.waitForResponse(/AddPin$/), findButton(before, "Accept").click()]);
    await openView(before, "Home");
    await chooseOption(await publish(before, "Worth keeping"), "Bookmark");
    await openView(before, "Bookmarks");
    await expect(before.getByRole("main", { name: "Bookmarks" })).toContainText("Worth keeping");
    await before.goto(`/profile/${pest}`);
    await choose(before, "Profile options", "Block account");
    await before.getByRole("alertdialog").getByRole("button", { name: "Block" }).click();
    await expect(before.getByText("You can undo this in Settings")).toBeVisible();
  });

  const zip = await downloadExport(before);
  await before.close();
  const follower = await openBrowser();
  const lateZip = await test.step("a browser that a recovery has signed out still exports", async () => {
    await recover(follower, neighbourCode);
    await neighbour.reload();
    await expect(neighbour.getByText("This browser has lost access")).toBeVisible();
    const late = await downloadExport(neighbour);
    await expect(neighbour.getByRole("region", { name: "Export" })).toContainText("no files of messages");
    await neighbour.close();
    return late;
  });
  await old.stop();

  await test.step("the move refuses wrong input, and then brings everything", async () => {
    await recover(page, code);
    await moveWith(page, zip.subarray(0, -1), code, "This file is damaged");
    await moveWith(page, lateZip, code, "another account");
    await moveWith(page, zip, code.slice(1), "typing error");
    await moveWith(page, zip, code, "No file is missing");
    await expectAccessible(page);
    await expect(findButton(page, "Unblock")).toBeVisible();
    await openView(page, "Bookmarks");
    await expect(findPost(page, "Worth keeping")).toBeVisible();
    await page.goto(`/chat/${await readDid(follower)}`);
    await expect(findMessage(page, "Secret picture").locator("img[src^=blob]")).toBeVisible();
    await expect(page.getByRole("log")).not.toContainText("since been removed");
    await expect.poll(() => hasArchivedAll(page)).toBe(true);
    await moveWith(follower, lateZip, "", "as of the export");
  });

  await test.step("an accepted contact stays one", async () => {
    await follower.goto(`/chat/${await readDid(page)}`);
    await say(follower, "Moved too");
    await expectState(follower, "Moved too", "Delivered");
  });

  for (const [member, name] of [
    [friend, "Choir"],
    [follower, "Street"],
  ] as const) {
    await test.step(`the owner moves the ${name}, and its member follows`, async () => {
      await openChat(member, name);
      await openChat(page, name);
      const former = page.url();
      await choose(page, "Conversation options", "Move the circle here");
      await findButton(page, "Move").click();
      await expect(page).not.toHaveURL(former);
      await say(page, "New home");
      await expect(member.getByRole("log")).toContainText(/Secret of the.*moved the circle.*New home/s);
      await say(member, "Followed");
      await expect(page.getByRole("log")).toContainText(/Secret of the.*New home.*Followed/s);
      await expect(page.getByRole("alert", { name: "Lost data" })).toBeHidden();
    });
  }

  await test.step("a second import undoes nothing, and a later browser reads the new archive", async () => {
    await moveWith(page, zip, code, "No file is missing");
    await openView(page, "Chat");
    await openChat(page, "Street");
    await expect(findMessage(page, "Secret of the Street")).toHaveCount(1);
    await expect.poll(() => hasArchivedAll(page)).toBe(true);
    const later = await openBrowser();
    await recover(later, code);
    await openView(later, "Chat");
    await openChat(later, "Street");
    await expect(later.getByRole("log")).toContainText(/Secret of the Street.*Followed/s);
  });
});

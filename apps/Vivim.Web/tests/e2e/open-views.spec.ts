// What happens elsewhere reaches an open view within seconds, and a view that loads claims nothing.
import type { Locator, Page } from "@playwright/test";
import { expect, readDid, test } from "./fixtures.ts";
import { addDevice, setHidden } from "./support/chat.ts";
import type { TestNode } from "./support/node.ts";
import { chooseOption, findButton, findPost, findRow, openView, publish } from "./support/social.ts";
import { addBrowser, joinAtCli } from "./support/two-devices.ts";

/** A few rounds of the app's checks, and well below the 30 s after which a mailbox signals anyway. */
const SOON = { timeout: 15_000 };

const expectGone = (row: Locator) => expect(row).toBeHidden(SOON);

function takeDown(node: TestNode, target: string): Promise<string> {
  return node.cli("takedown", "add", target, "--reason", "A test", "--key", "data/keys/operator.key");
}

/** Holds the calls that match, and returns a function that lets them through. */
async function hold(page: Page, calls: RegExp): Promise<() => void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  await page.route(calls, (route) => promise.then(() => route.fallback()));
  return resolve;
}

test("a deletion, a takedown and another device's block leave the open home feed", async ({ page, node }) => {
  const [reader, author] = await Promise.all([joinAtCli(node, "watcher"), joinAtCli(node, "regretter")]);
  async function write(): Promise<[string, string]> {
    const rash = await author.post("A rash word");
    return [rash, await author.post("A stolen song")];
  }
  const [[rash, stolen]] = await Promise.all([write(), reader.run("follow", author.did)]);
  await Promise.all([author.post("As I said", "--quote", rash), addBrowser(reader, page)]);
  await expect(page.getByRole("article")).toHaveText([/As I said.*A rash word/, /stolen/, /rash/]);

  await Promise.all([author.run("delete", rash), takeDown(node, stolen)]);
  await expect(page.getByRole("article")).toHaveText([/As I said.*This post has been deleted/], SOON);
  await reader.run("block", author.did);
  await expect(page.getByText("Nothing here yet")).toBeVisible(SOON);
});

test("they leave threads, searches, profiles, reposts and notifications too @soak", async ({ page, node }) => {
  const [host, guest] = await Promise.all([joinAtCli(node, "host"), joinAtCli(node, "guest")]);
  const [party] = await Promise.all([host.post("A garden party"), addBrowser(host, page)]);

  async function expectToLeave(path: string, text: string, remove: () => Promise<unknown>): Promise<void> {
    await page.goto(path);
    const shown = page.getByRole("main").getByText(text);
    await expect(shown.first()).toBeVisible();
    await remove();
    await expect(shown, path).toHaveCount(0, SOON);
  }

  const first = await guest.post("I bring cake", "--reply-to", party);
  await expectToLeave(`/post/${party}`, "I bring cake", () => guest.run("delete", first));
  const second = await guest.post("I bring fireworks", "--reply-to", party);
  await expectToLeave("/notifications", "replied to you", () => takeDown(node, second));
  const third = await guest.post("Lanterns everywhere");
  await expectToLeave("/search/posts?q=lanterns", "Lanterns everywhere", () => takeDown(node, third));

  const original = await guest.post("Worth passing on");
  await page.goto(`/post/${original}`);
  await findButton(findPost(page, "Worth passing on"), "Repost").click();
  await expect(page.getByRole("link", { name: /sending|not sent/i })).toBeHidden();
  await expectToLeave(`/profile/${host.did}`, "Worth passing on", () => guest.run("delete", original));

  await guest.post("Spoilers ahead");
  await expectToLeave("/public", "Spoilers ahead", () => host.run("mute-word", "spoilers"));
  await guest.run("follow", host.did);
  await expectToLeave("/notifications", "followed you", () => host.run("mute", guest.did));
  await expectToLeave(`/profile/${guest.did}`, "You have muted", () => host.run("mute", guest.did, "--undo"));

  await guest.post("Last words");
  const [profile, notifications] = [await page.context().newPage(), await page.context().newPage()];
  await Promise.all([profile.goto(`/profile/${guest.did}`), notifications.goto("/notifications")]);
  await expect(findPost(profile, "Last words")).toBeVisible();
  await expect(findRow(notifications, "followed you")).toBeVisible();
  await expectToLeave("/public", "Last words", () => guest.run("account", "delete", "--yes"));
  await expect(profile.getByText("This person has deleted their account.")).toBeVisible(SOON);
  await expectGone(findRow(notifications, "followed you"));
});

test("a tab re-reads only what is in sight, and nothing while it is hidden @soak", async ({ join, node }) => {
  const [page, writer] = await Promise.all([
    join("Sam Sight", { viewport: { width: 800, height: 300 } }),
    joinAtCli(node, "lengthy"),
  ]);
  const ids: string[] = [];
  for (let number = 0; number < 5; number++) ids.push(await writer.post(`Verse ${number}\n${"la\n".repeat(8)}`));
  await page.goto(`/profile/${writer.did}`);
  await expect(page.getByRole("article")).toHaveCount(5);

  const asked = (await page.waitForRequest("**/BatchGetPosts")).postDataBuffer()!.toString();
  expect([asked.includes(ids[4]!), asked.includes(ids[0]!)]).toEqual([true, false]);

  await setHidden(page, true);
  await writer.run("delete", ids[4]!);
  const checks = page.waitForRequest(/BatchGetPosts|BatchGetProfiles|ListPosts/, { timeout: 7_000 });
  await expect(checks).rejects.toThrow("Timeout");
  await setHidden(page, false);
  await expectGone(findPost(page, "Verse 4"));
});

test("a view that loads claims nothing, and a device takes any name @soak", async ({ join, node, openBrowser }) => {
  const [page, other] = await Promise.all([join("Lotte Load"), joinAtCli(node, "acquaintance")]);
  await chooseOption(await publish(page, "To be kept"), "Bookmark");
  await other.run("friend", "request", await readDid(page));

  const laptop = await openBrowser();
  const releaseSync = await hold(laptop, /vivim\.v1\.Sync\//);
  await addDevice(page, laptop, "Alma's laptop 💻");
  await expect(page.getByRole("list", { name: "Devices" })).toContainText("Alma's laptop 💻");
  await openView(laptop, "Bookmarks");
  await expect(laptop.getByRole("main").getByRole("status", { name: "Loading" })).toBeVisible();
  await laptop.waitForTimeout(1_000);
  await expect(laptop.getByText("No bookmarks yet")).toBeHidden();
  releaseSync();
  await expect(findPost(laptop, "To be kept")).toBeVisible();

  const releaseFacts = await hold(page, /ReadFacts/);
  await page.goto(`/profile/${other.did}`);
  const about = page.getByRole("region", { name: "About" });
  await expect(findButton(about, "Loading")).toHaveCount(2);
  releaseFacts();
  await expect(findButton(about, "Accept request")).toBeVisible();
});

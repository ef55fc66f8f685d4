// Browser profiles that the released app has written, opened by this app after the node's upgrade.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { Code } from "@connectrpc/connect";
import { type BrowserContext, chromium, type Page, type Route } from "@playwright/test";
import { ListHeadersRequestSchema } from "@vivim/client/protos/mining_pb.js";
import { createAccount, expect, readDid, recordViolations, test as base } from "./fixtures.ts";
import {
  askAssistant,
  choose,
  createCircle,
  expectState,
  findCard,
  findMessage,
  openChat,
  say,
  sayOffline,
} from "./support/chat.ts";
import { decode } from "./support/grpc-web.ts";
import { CURRENT, locateRelease, TestNode } from "./support/node.ts";
import { admit } from "./support/operate.ts";
import { chooseOption, expectVerified, findButton, findPost, openView, publish, submitText } from "./support/social.ts";

const RELEASE = "b4d60a0c";
const RELEASED = locateRelease(RELEASE);
const DIST = join(import.meta.dirname, "../../dist");
const PHOTO = join(import.meta.dirname, "support/gps-photo.jpg");

const test = base.extend<{ openProfile: (name: string) => Promise<Page> }>({
  node: [
    ({ node }, use) => {
      node.programs = RELEASED;
      return use(node);
    },
    { scope: "worker" },
  ],
  openProfile: async ({ node, baseURL, violations }, use) => {
    const contexts: BrowserContext[] = [];
    await use(async (name) => {
      const context = await chromium.launchPersistentContext(join(node.folder, "profiles", name), { baseURL });
      contexts.push(context);
      await recordViolations(context, node.url, violations);
      return context.newPage();
    });
    await Promise.all(contexts.map((context) => context.close()));
  },
});

const minedTest = test.extend({ nodeSettings: ["genesis { engine = work, finality-depth = 3 }", { scope: "worker" }] });

test.skip(
  !existsSync(RELEASED.gateway),
  `it needs artifacts/releases/${RELEASE}; run tests/release.sh build ${RELEASE}`,
);
test.slow();

/** Quits the browsers, and starts this build on the node's data and origin. */
async function upgrade(node: TestNode, ...pages: Page[]): Promise<void> {
  await Promise.all(pages.map((page) => page.context().close()));
  await node.stop("SIGTERM");
  node.programs = CURRENT;
  await node.start();
}

/** The app's entry, whose name differs between builds. */
function readEntry(page: Page): Promise<string | null> {
  return page.locator("script[type=module]").getAttribute("src");
}

/** Answers for pages and their files with this build's, and leaves the calls to the node. */
function serveThisApp(route: Route): Promise<void> {
  const { pathname } = new URL(route.request().url());
  if (route.request().isNavigationRequest()) return route.fulfill({ path: join(DIST, "index.html") });
  return pathname.startsWith("/assets/") ? route.fulfill({ path: join(DIST, pathname) }) : route.fallback();
}

/** Sends a message each way in the chat that both have open. */
async function exchange(ann: Page, ben: Page, topic: string): Promise<void> {
  await say(ann, `${topic}?`);
  await expect(findMessage(ben, `${topic}?`)).toBeVisible();
  await say(ben, `${topic}!`);
  await expect(findMessage(ann, `${topic}!`)).toBeVisible();
}

test(`a profile of ${RELEASE} opens whole, and goes on posting and messaging @soak`, async ({ node, openProfile }) => {
  const openBoth = () => Promise.all([openProfile("ann"), openProfile("ben")]);
  let [ann, ben] = await openBoth();
  await Promise.all([createAccount(ann, "Ann"), createAccount(ben, "Ben")]);
  const [annsDid, bensDid, oldEntry] = await Promise.all([readDid(ann), readDid(ben), readEntry(ann)]);
  const openDirectChat = () => Promise.all([ann.goto(`/chat/${bensDid}`), ben.goto(`/chat/${annsDid}`)]);
  const findComposer = () => ann.getByRole("textbox", { name: "Message", exact: true });

  await test.step("the old app stores an operator's key, a bookmark and a draft with a picture", async () => {
    await ann.goto("/operate");
    await admit(ann, node);
    await ann.goto("/");
    await chooseOption(await publish(ann, "An old post"), "Bookmark");
    await findButton(ann, "New post").click();
    await ann.getByLabel("Post text").fill("An old draft");
    await ann.locator("input[type=file]").setInputFiles(PHOTO);
    await ann.getByLabel("Alt text").fill("Red above blue");
    await ann.keyboard.press("Escape");
  });

  await test.step("the old app stores a thread, a circle and direct messages", async () => {
    await askAssistant(ann, "post hello to my friends");
    await expect(findCard(ann, "New post")).toBeVisible();
    await choose(ann, "New chat", "Create a circle");
    await ann.getByLabel("Circle name").fill("Lunch");
    await ann.getByLabel("Invite people").fill(bensDid);
    await ann.getByRole("dialog").getByRole("button", { name: "Ben" }).click();
    await findButton(ann, "Create circle").click();
    await openView(ben, "Chat");
    await openChat(ben, "Lunch");
    await findButton(ben, "Join").click();
    await expect(ann.getByRole("log")).toContainText("joined");
    await exchange(ann, ben, "Soup");
    await openDirectChat();
    await exchange(ann, ben, "Tea");
  });

  await test.step("the old app is left with an unread message, an unsent one and an unsent post", async () => {
    await ben.goto("/");
    await publish(ben, "A sent post");
    await ben.context().setOffline(true);
    await findButton(ben, "New post").click();
    await submitText(ben, "A queued post");
    await expect(findPost(ben, "A queued post")).toContainText("Waiting to send");
    await ben.context().close();
    await say(ann, "An unread message");
    await expect(findMessage(ann, "An unread message")).not.toContainText("Not sent");
    await node.stop("SIGTERM");
    await say(ann, "A queued message");
    await expect(findMessage(ann, "A queued message")).toContainText("Not sent yet");
    await findComposer().fill("Half a thought");
  });

  await upgrade(node, ann);
  [ann, ben] = await openBoth();

  await test.step("the new app keeps the accounts, and sends the waiting post once", async () => {
    await Promise.all([ann.goto("/"), ben.goto("/")]);
    expect(await readEntry(ann)).not.toBe(oldEntry);
    expect([await readDid(ann), await readDid(ben)]).toEqual([annsDid, bensDid]);
    await publish(ben, "A new post");
    await ben.reload();
    await expect(findPost(ben, " post")).toHaveText([/A new post/, /A queued post/, /A sent post/]);
  });

  await test.step("the draft is published with its picture, and the bookmark is there", async () => {
    await findButton(ann, "New post").click();
    await expect(ann.getByLabel("Post text")).toHaveValue("An old draft");
    await findButton(ann, "Post").click();
    const post = findPost(ann, "An old draft");
    await expectVerified(post);
    await expect(post.getByAltText("Red above blue")).toHaveJSProperty("naturalHeight", 120);
    await openView(ann, "Bookmarks");
    await expectVerified(findPost(ann, "An old post"));
  });

  await test.step("the conversations are whole, and go on", async () => {
    await openDirectChat();
    await expect(findComposer()).toHaveValue("Half a thought");
    await exchange(ann, ben, "Coffee");
    for (const page of [ann, ben]) {
      await expect(findMessage(page, /./)).toHaveText([/Tea\?/, /Tea!/, /unread/, /queued/, /Coffee\?/, /Coffee!/]);
      await openChat(page, "Lunch");
      await expect(findMessage(page, "Soup")).toHaveText([/Soup\?/, /Soup!/]);
    }
    await exchange(ann, ben, "Salad");
    await expectState(ann, "Salad?", "Delivered");
    await expectState(ann, "Soup?", "Sent");
    await openChat(ann, "post hello");
    await expect(findCard(ann, "New post").getByLabel("Text")).toHaveValue("hello");
  });

  await ann.goto("/operate");
  await expect(ann.getByText("Admitted until")).toBeVisible();
});

test(`this app chats through a node of ${RELEASE}, which has no notices or batches @soak`, async ({ openBrowser }) => {
  // An earlier test leaves the node upgraded, so this one has its own.
  const old = new TestNode();
  old.programs = RELEASED;
  try {
    await old.start();
    const open = async (name: string) => {
      const page = await openBrowser({ baseURL: old.url });
      await page.route("**/*", serveThisApp);
      await createAccount(page, name);
      return page;
    };
    const [ann, ben] = await Promise.all([open("Ann"), open("Ben")]);
    await openView(ann, "Chat");
    await createCircle(ann, "Lunch", [await readDid(ben)]);
    await expect(ann.getByText("They will not get what you write before they join.")).toBeVisible();
    await say(ann, "Too early");
    await expectState(ann, "Too early", "Sent");
    await openView(ben, "Chat");
    await openChat(ben, "Lunch");
    await findButton(ben, "Join").click();
    await expect(ann.getByRole("log")).toContainText("joined");
    await exchange(ann, ben, "Soup");
    await expect(findMessage(ben, /./)).toHaveText([/Soup\?/, /Soup!/]);
    await expectState(ann, "Soup?", "Sent");
    const texts = [1, 2, 3, 4, 5].map((n) => `Offline ${n}`);
    expect(await sayOffline(ann, texts)).toEqual([`${Code.Unimplemented}`]);
    await expect(findMessage(ben, "Offline")).toContainText(texts);
    for (const page of [ann, ben]) await expect(page.getByRole("alert")).toHaveCount(0);
  } finally {
    await old.dispose();
  }
});

minedTest(`a profile of ${RELEASE} goes on from its mined checkpoints @soak`, async ({ node, openProfile }) => {
  const old = await openProfile("mina");
  await createAccount(old, "Mina");
  await publish(old, "An old post");
  await upgrade(node, old);

  const page = await openProfile("mina");
  const listing = page.waitForRequest("**/vivim.v1.Mining/ListHeaders");
  await page.goto("/");
  await expectVerified(findPost(page, "An old post"));
  await publish(page, "A new post");
  expect(decode(ListHeadersRequestSchema, (await listing).postDataBuffer()!).fromHeight).toBeGreaterThan(1n);
});

test("at a released node, this app says what deletion and muted words need @soak", async ({ openBrowser }) => {
  await using node = new TestNode();
  node.programs = RELEASED;
  await node.start();
  const page = await openBrowser({ baseURL: node.url });
  await page.route("**/*", serveThisApp);
  await createAccount(page, "Early Bird");
  await openView(page, "Settings");
  const deletion = page.getByRole("region", { name: "Delete account" });
  await expect(deletion).toContainText("vivim validators activate-rules 4 --height N");
  await expect(deletion.getByRole("button")).toBeHidden();
  await page.getByLabel("Word or phrase").fill("spoiler");
  await findButton(page, "Add").click();
  await expect(page.getByText("This node’s release cannot mute words")).toBeVisible();
});

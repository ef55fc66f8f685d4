// Records what a release's app stores in Chromium.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "@playwright/test";
import { createAccount, expect, readCopyable, readDid } from "../e2e/fixtures.ts";
import {
  askAssistant,
  choose,
  exchange,
  expectState,
  findBox,
  findCard,
  findMessage,
  openChat,
  registerAtCli,
  say,
} from "../e2e/support/chat.ts";
import { downloadExport } from "../e2e/support/moving.ts";
import type { TestNode } from "../e2e/support/node.ts";
import { admit } from "../e2e/support/operate.ts";
import { listStorage, test } from "../e2e/support/profiles.ts";
import { type BrowserAnswers, Recording } from "../e2e/support/recordings.ts";
import { chooseOption, findButton, findPost, openView, publish, submitText } from "../e2e/support/social.ts";
import { getVersion, startNode } from "./release.ts";

const PHOTO = join(import.meta.dirname, "../e2e/support/gps-photo.jpg");

const isFirstApp = () => getVersion().startsWith("0.1.");

/** Returns the recovery code. The app of 0.1 does not ask for its end. */
async function signUp(page: Page, name: string): Promise<string> {
  if (!isFirstApp()) return createAccount(page, name);
  await page.goto("/join");
  await page.getByLabel("Your name").fill(name);
  await findButton(page, "Continue").click();
  const code = await readCopyable(page, "Recovery code");
  await page.getByLabel("I have saved my recovery code").check();
  await findButton(page, "Create account").click();
  await expect(page).toHaveURL("/");
  return code;
}

/** Fills the stores that came after 0.1. Both have their direct chat open. */
async function storeExtras(
  node: TestNode,
  ann: Page,
  ben: Page,
  recoveryCode: string,
): Promise<BrowserAnswers["extras"]> {
  const chat = ann.url();
  const picture = "A picture";
  const chooser = ben.waitForEvent("filechooser");
  await ben.getByRole("button", { name: /^Attach/ }).click();
  await (await chooser).setFiles(PHOTO);
  await Promise.all([ann.waitForResponse(/AddPin$/), say(ben, picture)]);
  await expectState(ben, picture, "Delivered");

  const blocked = await registerAtCli(node, "pest");
  await ann.goto(`/profile/${blocked}`);
  await choose(ann, "Profile options", "Block account");
  await ann.getByRole("alertdialog").getByRole("button", { name: "Block" }).click();
  await expect(ann.getByText("You can undo this in Settings")).toBeVisible();

  const mutedWord = "spoiler";
  await openView(ann, "Settings");
  await ann.getByLabel("Word or phrase").fill(mutedWord);
  await ann.keyboard.press("Enter");
  await expect(findButton(ann, `Unmute ${mutedWord}`)).toBeVisible();

  await Promise.all([ann.waitForResponse(/ApplyChanges$/), findButton(ann, "Compact now").click()]);
  await expect(findButton(ann, "Compact now")).toBeEnabled();
  await expect(ann.getByRole("region", { name: "Sync" })).not.toContainText("cannot be cleared away");

  writeFileSync(join(node.folder, "export.zip"), await downloadExport(ann));
  await ann.goto(chat);
  return { mutedWord, picture, recoveryCode };
}

test("two profiles", async ({ openProfile }) => {
  await using node = await startNode();
  const [ann, ben] = await Promise.all([openProfile(node, "ann"), openProfile(node, "ben")]);
  const [recoveryCode] = await Promise.all([signUp(ann, "Ann"), signUp(ben, "Ben")]);
  const dids = { ann: await readDid(ann), ben: await readDid(ben) };
  const bookmark = "An old post";
  const draft = { text: "An old draft", alt: "Red above blue", height: 120 };
  const assistant = { question: "post hello to my friends", proposal: "hello" };
  const circle = { name: "Lunch", messages: ["Soup?", "Soup!"], state: isFirstApp() ? "Sent" : "Delivered" };
  const [sentPost, queuedPost] = ["A sent post", "A queued post"];
  const [unread, queued, unfinished] = ["An unread message", "A queued message", "Half a thought"];

  await ann.goto("/operate");
  const operatorCode = await admit(ann, node);

  await test.step("a bookmark, and a draft with a picture", async () => {
    await ann.goto("/");
    await chooseOption(await publish(ann, bookmark), "Bookmark");
    await findButton(ann, "New post").click();
    await ann.getByLabel("Post text").fill(draft.text);
    await ann.locator("input[type=file]").setInputFiles(PHOTO);
    await ann.getByLabel("Alt text").fill(draft.alt);
    await ann.keyboard.press("Escape");
  });

  await test.step("a thread, a circle and direct messages", async () => {
    await askAssistant(ann, assistant.question);
    await expect(findCard(ann, "New post")).toBeVisible();
    await choose(ann, "New chat", "Create a circle");
    await ann.getByLabel("Circle name").fill(circle.name);
    await ann.getByLabel("Invite people").fill(dids.ben);
    await ann.getByRole("dialog").getByRole("button", { name: "Ben" }).click();
    await findButton(ann, "Create circle").click();
    await openView(ben, "Chat");
    await openChat(ben, circle.name);
    await findButton(ben, "Join").click();
    await expect(ann.getByRole("log")).toContainText("joined");
    await exchange(ann, ben, "Soup");
    if (!isFirstApp()) await expectState(ann, "Soup?", circle.state);
    await Promise.all([ann.goto(`/chat/${dids.ben}`), ben.goto(`/chat/${dids.ann}`)]);
    await exchange(ann, ben, "Tea");
  });

  const extras = isFirstApp() ? undefined : await storeExtras(node, ann, ben, recoveryCode);

  await test.step("an unsent post, an unread message and an unsent one", async () => {
    await ben.goto("/");
    await publish(ben, sentPost);
    await ben.context().setOffline(true);
    await findButton(ben, "New post").click();
    await submitText(ben, queuedPost);
    await expect(findPost(ben, queuedPost)).toContainText("Waiting to send");
    await ben.context().close();
    await say(ann, unread);
    await expect(findMessage(ann, unread)).toBeVisible();
    await expect(findMessage(ann, unread)).not.toContainText(/Not sent|Waiting|Sending/);
    await node.stop("SIGTERM");
    await say(ann, queued);
    await expect(findMessage(ann, queued)).toContainText(isFirstApp() ? "Not sent yet" : "Waiting");
    await findBox(ann).fill(unfinished);
    await ann.context().close();
  });

  const messages = ["Tea?", "Tea!", ...(extras ? [extras.picture] : []), unread, queued];
  const paths = ["data", ...listStorage(node, "ann"), ...listStorage(node, "ben"), ...(extras ? ["export.zip"] : [])];
  new Recording(getVersion(), "browser").save(node.folder, paths, {
    dids,
    operatorCode,
    bookmark,
    draft,
    bensPosts: [sentPost, queuedPost],
    direct: { messages, draft: unfinished, areProven: !isFirstApp() },
    circle,
    assistant,
    extras,
  });
});

test("a profile on a mined chain", async ({ openProfile }) => {
  await using node = await startNode("genesis { engine = work, finality-depth = 3 }");
  const page = await openProfile(node, "mina");
  const post = "An old post";
  await signUp(page, "Mina");
  await publish(page, post);
  await page.context().close();
  await node.stop("SIGTERM");

  new Recording(getVersion(), "browser-mined").save(node.folder, ["data", ...listStorage(node, "mina")], { post });
});

import { join } from "node:path";
import type { Page } from "@playwright/test";
import { expect, readDid, test } from "./fixtures.ts";
import { confirm, expectState, findBox, findChat, findMessage, say, startChat } from "./support/chat.ts";
import { findButton } from "./support/social.ts";

const PHOTO = join(import.meta.dirname, "support/gps-photo.jpg");

/** OUTBOX_SEED draws other moments. */
const SEED = Number(process.env.OUTBOX_SEED ?? 1);
const MESSAGES = 12;

/** Park and Miller's generator. It returns a whole number below a bound. */
function createRandom(seed: number): (bound: number) => number {
  let state = seed;
  return (bound) => (state = (state * 48_271) % 2_147_483_647) % bound;
}

async function attachPhoto(page: Page): Promise<void> {
  await page.locator("input[type=file]").setInputFiles(PHOTO);
  await expect(findButton(page, "Remove gps-photo.jpg")).toBeVisible();
}

/** Reloads, and says whether a text has become a message. If not, it must still be the draft. */
async function reloadAndFind(page: Page, text: string): Promise<boolean> {
  await page.reload();
  await expect(findMessage(page, "Good morning")).toBeVisible();
  const isStored = await findMessage(page, text).isVisible();
  await expect(findBox(page)).toHaveValue(isStored ? "" : text);
  return isStored;
}

test("texts and photos arrive once and in order, whenever the network or the page goes @soak", async ({ join }) => {
  const [ann, ben] = await Promise.all([join("Ann Outbox", { serviceWorkers: "allow" }), join("Ben Outbox")]);
  await startChat(ann, ben);
  await ann.evaluate(() => navigator.serviceWorker.ready);
  ann.on("dialog", (dialog) => dialog.accept());
  await ann.reload();
  const random = createRandom(SEED);
  const sent: { text: string; hasPhoto: boolean }[] = [];

  while (sent.length < MESSAGES) {
    const message = { text: `note ${String.fromCharCode(65 + sent.length)}`, hasPhoto: random(2) === 0 };
    if (random(2) === 0) await ann.context().setOffline(random(2) === 0);
    if (message.hasPhoto) await attachPhoto(ann);
    await say(ann, message.text);
    await ann.waitForTimeout(random([1, 30, 300][random(3)]!));
    if (random(3) === 0) await ann.context().setOffline(random(2) === 0);
    if (random(2) === 0 && !(await reloadAndFind(ann, message.text))) continue;
    await expect(findBox(ann)).toHaveValue("");
    sent.push(message);
  }
  await ann.context().setOffline(false);

  const arrived = findMessage(ben, /note [A-Z]/);
  await expect(arrived).toContainText(
    sent.map(({ text }) => text),
    { timeout: 60_000 },
  );
  await expect(arrived).toHaveCount(MESSAGES);
  for (const { text, hasPhoto } of sent) {
    await findMessage(ben, text).scrollIntoViewIfNeeded();
    if (hasPhoto) await expect(findMessage(ben, text).locator("img")).toHaveJSProperty("naturalHeight", 120);
  }
});

test("the Outbox, its badge and the list of chats show what waits, and it can be discarded @soak", async ({ join }) => {
  const [cleo, dan] = await Promise.all([join("Cleo Outbox"), join("Dan Outbox")]);
  await cleo.goto(`/chat/${await readDid(dan)}`);
  await expect(cleo.getByText("No messages yet")).toBeVisible();
  await cleo.route("**/UploadChunk", (route) => route.abort());

  await attachPhoto(cleo);
  await say(cleo, "A slip");
  await expectState(cleo, "A slip", "Waiting");
  await expect(findMessage(cleo, "A slip").locator("img")).toHaveJSProperty("naturalHeight", 120);
  await say(cleo, "Hello Dan");
  await expect(findChat(cleo, "Dan Outbox")).toContainText("You: Hello Dan");
  await cleo.getByRole("link", { name: "2 waiting" }).click();

  const rows = cleo.getByRole("main").getByRole("listitem");
  await expect(rows).toContainText([/Message to Dan Outbox.*A slip/, /Hello Dan/]);
  await expect(rows.first().getByRole("progressbar")).toBeAttached();
  await findButton(rows.first(), "Discard").click();
  await confirm(cleo, "Discard");

  await expect(cleo.getByText("Everything is sent")).toBeVisible();
  await dan.goto(`/chat/${await readDid(cleo)}`);
  await expect(findMessage(dan, /A slip|Hello Dan/)).toHaveText([/Hello Dan/]);
});

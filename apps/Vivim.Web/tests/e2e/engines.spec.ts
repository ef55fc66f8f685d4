// The main paths in Firefox and WebKit, with Chromium as the other person.
import { randomBytes } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { ed25519 } from "@noble/curves/ed25519.js";
import { parseCode, rotationSeed, SECRET_BYTES } from "@vivim/client/internal/protocol/recovery.ts";
import { expect, readDid, test as base } from "./fixtures.ts";
import { findMessage, openChat, say } from "./support/chat.ts";
import { type Engine, EngineBrowser, ENGINES, locate } from "./support/engines.ts";
import { expectVerified, findPost, openView } from "./support/social.ts";

const test = base.extend<{ launch: (engine: Engine) => Promise<EngineBrowser> }>({
  launch: async ({ baseURL, violations }, use, testInfo) => {
    const browsers: EngineBrowser[] = [];
    await use(async (engine) => {
      const browser = new EngineBrowser(baseURL!);
      browsers.push(browser);
      await browser.start(engine);
      return browser;
    });
    for (const [index, browser] of browsers.entries()) {
      violations.push(...(await browser.listErrors()));
      await browser.saveScreenshot(testInfo.outputPath(`browser-${index}.png`));
      await browser.close();
      await writeFile(testInfo.outputPath(`browser-${index}.log`), browser.log);
    }
  },
});

/** Draws random bytes until both forms of the key that they give begin with a zero byte, which WebKitGTK drops. */
function drawAwkward(length: number, toSeed: (bytes: Uint8Array) => Uint8Array): number[] {
  for (;;) {
    const bytes = randomBytes(length);
    const seed = toSeed(bytes);
    if (seed[0] === 0 && ed25519.utils.toMontgomerySecret(seed)[0] === 0) return [...bytes];
  }
}

/** Makes the open page draw such a key and such a recovery code, until it is left. Curve arithmetic draws bytes too. */
async function rigKeys(browser: EngineBrowser): Promise<void> {
  const rigged = [drawAwkward(32, (seed) => seed), drawAwkward(SECRET_BYTES, rotationSeed)];
  await browser.driver.executeScript((values: number[][]) => {
    const draw = crypto.getRandomValues.bind(crypto);
    const getRandomValues = (bytes: Uint8Array<ArrayBuffer>) => {
      const value = values.find(({ length }) => length === bytes.length);
      return value ? Object.assign(bytes, value) : draw(bytes);
    };
    Object.assign(Crypto.prototype, { getRandomValues });
  }, rigged);
}

/** Begins a write that never ends and another as the page is left, like work that a navigation catches midway. */
async function holdDatabase(browser: EngineBrowser): Promise<void> {
  await browser.driver.executeAsyncScript((done: () => void) => {
    const opening = indexedDB.open("vivim");
    opening.onsuccess = () => {
      const store = opening.result.transaction("session", "readwrite").objectStore("session");
      const read = () => void store.count().addEventListener("success", read);
      store.count().onsuccess = () => done();
      read();
      addEventListener(
        "pagehide",
        () =>
          void Promise.resolve().then(() =>
            opening.result.transaction("session", "readwrite").objectStore("session").count(),
          ),
      );
    };
  });
}

async function post(browser: EngineBrowser, text: string): Promise<void> {
  await browser.press("New post");
  await browser.type("Post text", text);
  await browser.press("Post");
  await browser.expectText("article", text, "Verified");
}

async function send(browser: EngineBrowser, text: string): Promise<void> {
  await browser.type("Message", text);
  await browser.press("Send");
}

for (const engine of ENGINES) {
  const { name } = engine;
  const missing = engine.programs.find((program) => !locate(program));

  test(`${name} joins, posts, exchanges messages, and recovers @soak`, async ({ launch, join }) => {
    test.skip(missing !== undefined, `${missing} is not installed`);
    const [first, friend] = await Promise.all([launch(engine), join(`Friend of ${name}`)]);
    const chat = `/chat/${await readDid(friend)}`;

    const code = await test.step("joining outlasts a reload", async () => {
      await first.goto("/join");
      await first.type("Your name", `${name} user`);
      await rigKeys(first);
      await first.press("Continue");
      const shown = await first.readCopyable("Recovery code");
      expect(rotationSeed(parseCode(shown)!.secret)[0]).toBe(0);
      await first.goto("/join");
      expect(await first.readCopyable("Recovery code")).toBe(shown);
      await first.press("I have saved my recovery code");
      await first.type("End of your saved code", shown.slice(-9));
      await first.press("Create account");
      return shown;
    });

    await test.step("both engines verify its post", async () => {
      await post(first, `Posted from ${name}`);
      await friend.goto("/public");
      await expectVerified(findPost(friend, `Posted from ${name}`));
    });

    await test.step("messages go both ways, and the stored keys work after a reload", async () => {
      await holdDatabase(first);
      await first.goto(chat);
      await send(first, "Can you read this?");
      await openView(friend, "Chat");
      await openChat(friend, "Can you read this?");
      await say(friend, "Loud and clear");
      await first.expectText("article", "Loud and clear");
      await first.goto(chat);
      await say(friend, "And after a reload?");
      await first.expectText("article", "And after a reload?");
      await send(first, "That too");
      await expect(findMessage(friend, "That too")).toBeVisible();
    });

    await test.step("the code brings the account and its history to an empty browser", async () => {
      const second = await launch(engine);
      await second.goto("/sign-in/recovery");
      await second.type("Recovery code", code);
      await second.press("Recover account");
      await post(second, `Recovered in ${name}`);
      await second.goto(chat);
      await second.expectText("article", "Loud and clear");
      await send(second, "With a new key");
      await expect(findMessage(friend, "With a new key")).toBeVisible();
      await say(friend, "Welcome back");
      await second.expectText("article", "Welcome back");
      await second.driver.navigate().back();
      await post(second, `Back in ${name}`);
      await first.goto("/");
      await first.expectText("main", "This browser has lost access");
    });
  });
}

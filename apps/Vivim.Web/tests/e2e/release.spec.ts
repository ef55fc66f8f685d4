// What earlier releases have stored in a browser, opened by this app, and their libraries at this node.
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "@playwright/test";
import { ListHeadersRequestSchema } from "@vivim/client/protos/mining_pb.js";
import { expect, readDid } from "./fixtures.ts";
import { choose, exchange, expectState, findBox, findCard, findMessage, openChat, recover } from "./support/chat.ts";
import { decode } from "./support/grpc-web.ts";
import { listReported } from "./support/moderation.ts";
import { moveWith } from "./support/moving.ts";
import { BUILT_RELEASES, findFreePort, TestNode } from "./support/node.ts";
import { test } from "./support/profiles.ts";
import { Recording } from "./support/recordings.ts";
import { expectAnswers, Installation } from "./support/sdk.ts";
import { chooseOption, expectVerified, findButton, findPost, openView, publish, submitText } from "./support/social.ts";

/** The release whose samples must keep running. */
const BASELINE = "0.2.0";

const PEERS = `peers.listen = "/ip4/127.0.0.1/tcp/0", peers.discovery.mdns = false`;

async function expectMessages(page: Page, texts: string[]): Promise<void> {
  await expect(findMessage(page, /./)).toHaveCount(texts.length);
  await expect(findMessage(page, /./)).toContainText(texts);
}

/** Expects a muted word and one blocked person in the open settings. */
async function expectPreferences(page: Page, mutedWord: string): Promise<void> {
  await expect(findButton(page, `Unmute ${mutedWord}`)).toBeVisible();
  await expect(findButton(page, "Unblock")).toBeVisible();
}

for (const recording of Recording.list("browser")) {
  const { version, answers } = recording;
  const { dids, operatorCode, bookmark, draft, bensPosts, direct, circle, assistant, extras } = answers;
  const tag = version.startsWith("0.1.") ? "@soak" : [];

  test(`the profiles of ${version} open whole, and go on posting and messaging`, { tag }, async ({ openProfile }) => {
    await using node = await recording.startNode();
    const [ann, ben] = await Promise.all([openProfile(node, "ann"), openProfile(node, "ben")]);

    await test.step("the history comes from the browser's own store", async () => {
      await ann.route("**/vivim.v1.Messaging/*", (route) => route.abort());
      await ann.goto(`/chat/${dids.ben}`);
      await expectMessages(ann, direct.messages);
      await expect(findBox(ann)).toHaveValue(direct.draft);
      await ann.unrouteAll();
    });

    await test.step("the accounts stay, and the waiting post is sent once", async () => {
      await Promise.all([ann.goto("/"), ben.goto("/")]);
      expect({ ann: await readDid(ann), ben: await readDid(ben) }).toEqual(dids);
      await publish(ben, "A new post");
      await ben.reload();
      await expect(findPost(ben, " post")).toHaveText(
        [...bensPosts, "A new post"].reverse().map((text) => RegExp(text)),
      );
    });

    await test.step("the draft is published with its picture, and the bookmark is there", async () => {
      await findButton(ann, "New post").click();
      await expect(ann.getByLabel("Post text")).toHaveValue(draft.text);
      await findButton(ann, "Post").click();
      const post = findPost(ann, draft.text);
      await expectVerified(post);
      await expect(post.getByAltText(draft.alt)).toHaveJSProperty("naturalHeight", draft.height);
      await ann.goto("/bookmarks");
      await expectVerified(findPost(ann, bookmark));
    });

    await test.step("the conversations are whole, and go on", async () => {
      await Promise.all([ann.goto(`/chat/${dids.ben}`), ben.goto(`/chat/${dids.ann}`)]);
      await exchange(ann, ben, "Coffee");
      if (extras) await expect(findMessage(ann, extras.picture).locator("img[src^=blob]")).toBeVisible();
      for (const page of [ann, ben]) {
        await expectMessages(page, [...direct.messages, "Coffee?", "Coffee!"]);
        await openChat(page, circle.name);
        await expectMessages(page, circle.messages);
      }
      await exchange(ann, ben, "Salad");
      await expectState(ann, "Salad?", "Delivered");
      await expectState(ann, circle.messages[0]!, circle.state);
      await openChat(ann, assistant.question);
      // After a day the card is no form any more.
      await expect(findCard(ann, "New post")).toContainText(assistant.proposal);
    });

    await test.step("the settings and the operator's key stay", async () => {
      await openView(ann, "Settings");
      await expect(ann.getByRole("region", { name: "Sync" })).toContainText("Waiting edits: 0");
      await expect(ann.getByRole("region", { name: "Sync" })).not.toContainText(/Last failure|no key/);
      if (extras) await expectPreferences(ann, extras.mutedWord);
      // The recorded admission expires, so the key gets a new one.
      await node.cli("operator", "admit", operatorCode);
      await ann.goto("/operate");
      await expect(ann.getByText("Admitted until")).toBeVisible();
    });
  });

  test(`a message of ${version} can be reported @soak`, async ({ openProfile }) => {
    await using node = await recording.startNode();
    const ann = await openProfile(node, "ann");
    const text = direct.messages[1]!;
    await ann.goto(`/chat/${dids.ben}`);

    await choose(findMessage(ann, text), "Message options", "Report");
    await findButton(ann, "Review").click();
    await findButton(ann, "Send report").click();
    await expect(ann.getByRole("dialog")).toBeHidden();

    expect(await listReported(node, dids.ben)).toEqual([[text, 0, direct.areProven]]);
  });

  if (!extras) continue;
  test(`an export of ${version} takes its history to another operator @soak`, async ({ openBrowser }) => {
    await using old = await recording.startNode(PEERS);
    await using node = await old.createPeer(PEERS);
    await node.start();
    const page = await openBrowser({ baseURL: node.url });
    await recover(page, extras.recoveryCode);

    await moveWith(page, readFileSync(join(old.folder, "export.zip")), extras.recoveryCode, "No file is missing");

    await expectPreferences(page, extras.mutedWord);
    await openView(page, "Bookmarks");
    await expect(findPost(page, bookmark)).toBeVisible();
    await page.goto(`/chat/${dids.ben}`);
    await expect(findMessage(page, /./)).toContainText(direct.messages.slice(0, -2));
    await expect(findMessage(page, extras.picture).locator("img[src^=blob]")).toBeVisible();
  });
}

for (const recording of Recording.list("browser-mined")) {
  test(`a profile of ${recording.version} goes on from its mined checkpoints @soak`, async ({ openProfile }) => {
    await using node = await recording.startNode();
    const page = await openProfile(node, "mina");

    const listing = page.waitForRequest("**/vivim.v1.Mining/ListHeaders");
    await page.goto("/");
    await publish(page, "A new post");
    // Until a new block is final, every proof is as old as the recording.
    await page.reload();
    await expectVerified(findPost(page, recording.answers.post));

    expect(decode(ListHeadersRequestSchema, (await listing).postDataBuffer()!).fromHeight).toBeGreaterThan(1n);
  });
}

test("on a chain of 0.1 the app says which rules threads and deletion need, and reposts @soak", async ({ join }) => {
  await using node = await new Recording("0.1.0c", "browser").startNode();
  const activation = "vivim validators activate-rules 4";
  const page = await join("Olga Alt", { baseURL: node.url });
  await findButton(page, "New post").click();
  await page.getByLabel("Post text").fill("An old chain");
  await page.getByLabel("Who can reply").selectOption("Replies: nobody");
  await expect(page.getByRole("dialog")).toContainText(activation);
  await expect(findButton(page.getByRole("dialog"), "Post")).toBeDisabled();
  await page.getByLabel("Who can reply").selectOption("Replies: anybody");
  await submitText(page, "An old chain");
  const post = findPost(page, "An old chain");
  await expectVerified(post);
  await findButton(post, "Repost").click();
  await openView(page, "Profile");
  await expect(page.getByText("Reposted by")).toBeVisible();
  await chooseOption(post, "Who can reply");
  await expect(page.getByRole("dialog")).toContainText(activation);

  await page.goto("/settings");
  const deletion = page.getByRole("region", { name: "Delete account" });
  await expect(deletion).toContainText(activation);
  await expect(deletion.getByRole("button")).toBeHidden();
});

test(`the samples of ${BASELINE} run on its libraries at this node @soak`, async ({ browser }) => {
  test.skip(
    !existsSync(join(BUILT_RELEASES, BASELINE, "packages")),
    `run: Vivim.Tests/scripts/release.sh packages ${BASELINE}`,
  );
  using installation = new Installation(BASELINE);
  await installation.create();
  await using node = new TestNode();
  await node.start();
  const { Account } = await installation.load();
  const ann = await Account.open({ node: node.url, folder: installation.nameFolder(), onWarning() {} });
  // These libraries count an expiry in heights, so the chain makes blocks as fast as it may.
  const busy = await Account.open({ node: node.url, folder: installation.nameFolder(), onWarning() {} });
  const done = new AbortController();
  const load = (async () => {
    while (!done.signal.aborted) await busy.post("busy");
  })();
  load.catch(() => undefined);
  try {
    await test.step("hello.cs registers, follows and proves", async () => {
      expect(await installation.runHello(node)).toMatch(/FOLLOWED.*\n.*ann follows bob/i);
    });

    await test.step("both bots answer", async () => {
      await using csharp = await installation.createCSharpBot(node);
      await using typescript = installation.createTypeScriptBot(node);
      const csharpDid = await csharp.start();
      const typescriptDid = await typescript.start(csharpDid);
      await typescript.expectLine(`${csharpDid}: You said: ping`);
      for (const did of [csharpDid, typescriptDid]) {
        await ann.follow(did);
        expect(await ann.client.proveFollow(ann.did, did)).toBe(true);
        await ann.messages.send(did, "Hello");
        await expectAnswers(ann, ["Hello"]);
      }
    });

    done.abort();
    await load;
    await test.step("feed.ts verifies a post", async () => {
      await ann.post("Tea at four");
      await using site = await installation.serve(await findFreePort());
      await using page = await browser.newPage();
      await page.goto(`${site.url}/?node=${node.url}&genesis=${ann.client.genesisHash}`);
      await expect(page.getByText(`${ann.did}: Tea at four (verified)`)).toBeVisible();
    });
  } finally {
    done.abort();
    await Promise.all([ann.close(), busy.close()]);
  }
});

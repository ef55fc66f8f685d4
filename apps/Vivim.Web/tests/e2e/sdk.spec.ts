// Other people's programs, on the packages that ./pack.sh builds.
import { readFileSync, rmSync } from "node:fs";
import { join as joinPath } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { brotliCompressSync } from "node:zlib";
import type { Account } from "@vivim/client/internal/index.ts";
import { locateTagged } from "../support/media.ts";
import { expect, test as base } from "./fixtures.ts";
import { createCircle, findMessage, registerAtCli, say } from "./support/chat.ts";
import { TestCluster } from "./support/cluster.ts";
import { BACKUPS, findFreePort, TestNode } from "./support/node.ts";
import { Recording } from "./support/recordings.ts";
import { type Bot, expectAnswers, Installation, receiveUntil, type Sdk } from "./support/sdk.ts";

type Open = (node: TestNode, name?: string) => Promise<Account>;

const PEERS = `peers.listen = "/ip4/127.0.0.1/tcp/0", peers.discovery.mdns = false`;

const test = base.extend<{ open: Open }, { installation: Installation; sdk: Sdk }>({
  installation: [
    // eslint-disable-next-line no-empty-pattern -- Playwright reads a fixture's dependencies from this pattern.
    async ({}, use) => {
      using installation = new Installation();
      await installation.create();
      await use(installation);
    },
    { scope: "worker", timeout: 600_000 },
  ],
  sdk: [async ({ installation }, use) => use(await installation.load()), { scope: "worker" }],
  open: async ({ installation, sdk }, use) => {
    const accounts: Account[] = [];
    await use(async ({ url }, name) => {
      const account = await sdk.Account.open({ node: url, folder: installation.nameFolder(), name, onWarning() {} });
      accounts.push(account);
      return account;
    });
    await Promise.all(accounts.map((account) => account.close()));
  },
});

/** Sends texts while the bot is down, and kills it after each pause from the moment that it prints one. */
async function askOverKills(asker: Account, bot: Bot, pausesMs: number[]): Promise<void> {
  const did = await bot.start();
  await bot.kill();
  const texts = [...pausesMs.keys(), "last"].map((name) => `question ${name}.`);
  for (const text of texts) await asker.messages.send(did, text);
  for (const [index, pauseMs] of pausesMs.entries()) {
    await bot.start();
    await bot.expectLine(texts[index]!);
    await sleep(pauseMs);
    await bot.kill();
  }
  await bot.start();
  await expectAnswers(asker, texts);
}

test("the two bots talk with each other, and with the web app", async ({ installation, node, join }) => {
  const [ann] = await Promise.all([join("Ann Asker"), installation.checkTypes()]);
  await using csharp = await installation.createCSharpBot(node);
  await using typescript = installation.createTypeScriptBot(node);
  const csharpDid = await csharp.start();
  const typescriptDid = await typescript.start(csharpDid);
  await typescript.expectLine(`${csharpDid}: You said: ping`);
  await csharp.kill();
  await csharp.start(typescriptDid);
  await csharp.expectLine(`${typescriptDid}: You said: ping`);

  for (const did of [csharpDid, typescriptDid]) {
    await ann.goto(`/chat/${did}`);
    await say(ann, "Grüße 🌍");
    await expect(findMessage(ann, "You said: Grüße 🌍")).toBeVisible();
  }
  await createCircle(ann, "Bots", [csharpDid, typescriptDid]);
  await expect(findMessage(ann, /joined/).or(ann.getByRole("log").getByText(/joined/))).toHaveCount(2);
  await say(ann, "Hello, both");
  await expect(findMessage(ann, "You said: Hello, both")).toHaveCount(2);
});

test("the TypeScript bot misses nothing and answers nothing twice, over kill -9", async ({
  installation,
  node,
  open,
}) => {
  await node.start();
  await using bot = installation.createTypeScriptBot(node);
  await askOverKills(await open(node), bot, [0, 15, 60]);
});

for (const recording of Recording.list("sdk")) {
  test(`the folders of ${recording.version} open, and their bot answers nothing twice`, async ({
    installation,
    sdk,
  }) => {
    await using node = await recording.startNode();
    const { dids, acknowledged, inInbox, atNode, inOutbox } = recording.answers;
    await using bot = installation.createTypeScriptBot(node, joinPath(node.folder, "bot"));
    const asker = await sdk.Account.open({ node: node.url, folder: joinPath(node.folder, "asker"), onWarning() {} });
    try {
      expect({ bot: await bot.start(), asker: asker.did }).toEqual(dids);
      await asker.messages.send(dids.bot, "After the upgrade");

      const open = [atNode, inOutbox, "After the upgrade"];
      await expectAnswers(asker, [inInbox, ...open]);
      expect(bot.output.trim().split("\n")).toEqual([dids.bot, ...open.map((text) => `${dids.asker}: ${text}`)]);
      const history = (await asker.messages.list(dids.bot)).map(({ content }) => content.text);
      const texts = [acknowledged, inInbox, ...open].flatMap((text) => [text, `You said: ${text}`]);
      expect(history.toSorted()).toEqual(texts.toSorted());
      expect((await asker.client.getPost((await asker.post("Still me")).id))?.author).toBe(dids.asker);
    } finally {
      await asker.close();
    }
  });
}

test("a page at another origin verifies a feed, and notices a forged post", async ({
  installation,
  node,
  browser,
  open,
}) => {
  await node.start();
  const author = await open(node);
  await author.post("<b>Tea</b> at four");
  await using site = await installation.serve(await findFreePort());
  await using page = await browser.newPage();
  const address = `${site.url}/?node=${node.url}&genesis=`;

  const scripts: Promise<Buffer>[] = [];
  page.on("response", (response) => response.url().endsWith(".js") && scripts.push(response.body()));
  await page.goto(address + author.client.genesisHash);
  await expect(page.getByText(`${author.did}: <b>Tea</b> at four (verified)`)).toBeVisible();
  const bytes = (await Promise.all(scripts)).reduce((sum, script) => sum + brotliCompressSync(script).length, 0);
  console.log(`A verified feed loads ${(bytes / 1_000).toFixed(1)} kB of scripts, with Brotli.`);

  await page.route("**/ListPosts", async (route) => {
    const response = await route.fetch();
    const body = (await response.body()).toString("latin1").replace("at four", "at five");
    await route.fulfill({ response, body: Buffer.from(body, "latin1") });
  });
  await page.reload();
  await expect(page.getByText("Forged. The node's answer is wrong: the author wrote another text.")).toBeVisible();

  await page.goto(address + "0".repeat(64));
  await expect(page.getByRole("status")).toContainText(`has the genesis ${author.client.genesisHash}, and not 000`);
});

test("a callback takes the recovery code, and files leave without their metadata", async ({
  node,
  sdk,
  installation,
}) => {
  await node.start();
  const codes: string[] = [];
  const options = { node: node.url, folder: installation.nameFolder() };
  const refuse = () => Promise.reject(new Error("The vault is full."));
  await expect(sdk.Account.open({ ...options, onRecoveryCode: refuse })).rejects.toThrow("The vault is full.");
  const ann = await sdk.Account.open({ ...options, onRecoveryCode: (code) => codes.push(code) });
  expect(codes).toHaveLength(1);
  expect(ann.recoveryCode).toBeUndefined();

  const [photo, scan] = ["jpg", "tif"].map((extension) => ({ data: readFileSync(locateTagged(extension)) }));
  const refusal = { reason: "METADATA_NOT_REMOVABLE", message: expect.stringContaining("keepMetadata") };
  await expect(ann.post("A scan", { files: [scan!] })).rejects.toMatchObject(refusal);
  await expect(ann.setProfile("Ann", scan)).rejects.toMatchObject(refusal);
  await expect(ann.messages.send(`circle:${"0".repeat(64)}`, "", { files: [scan!] })).rejects.toMatchObject(refusal);
  const { id } = await ann.post("Both", { files: [photo!, { ...scan!, keepMetadata: true }] });
  const { attachments } = (await ann.client.getPost(id))!;
  const sent = await Promise.all(attachments.map(async ({ cid }) => (await ann.client.download(cid)).text()));
  expect(sent.map((text) => text.includes("Ida Example"))).toEqual([false, true]);

  await ann.close();
  expect(readFileSync(joinPath(options.folder, "vivim-account.db")).includes(codes[0]!)).toBe(false);
  const recovered = await sdk.Account.recover({
    ...options,
    folder: installation.nameFolder(),
    recoveryCode: codes[0]!,
  });
  expect(recovered.did).toBe(ann.did);
  await recovered.close();
});

test("an account posts, proves, sends files, and gets errors by their reason", async ({ node, open }) => {
  await node.start();
  const [ann, ben] = await Promise.all([open(node, "Ann Author"), open(node)]);
  const bytes = Uint8Array.from({ length: 300_000 }, (_, index) => index % 251);
  const file = { data: bytes, name: "table.bin", alt: "A table" };

  const { id } = await ann.post(`For\r\n@${ben.did}`, { files: [file] });
  await Promise.all([ben.follow(ann.did), ben.post("Thanks", { replyTo: id }), ben.react(id, "👍")]);
  const { posts } = await ben.listHomePosts();
  const post = posts.find((one) => one.id === id)!;
  expect(post).toMatchObject({ text: `For\n@${ben.did}`, mentions: [ben.did], authorName: "Ann Author", replies: 1 });
  expect(await ben.client.verifyPost(post)).toMatchObject({ state: "verified" });
  expect(await ben.client.proveFollow(ben.did, ann.did)).toBe(true);
  expect(await (await ben.client.download(post.attachments[0]!.cid)).bytes()).toEqual(bytes);

  const repost = await ben.repost(id);
  await ann.setProfile({ name: "Ann Author", isAgent: true });
  await ann.post("#Tea again", { replyTo: repost.id, warning: "Drinks", tags: ["kettle"] });
  const [tagged] = (await ann.client.listPosts({ tag: "kettle" })).posts;
  expect(tagged).toMatchObject({ replyTo: id, contentWarning: "Drinks", tags: ["kettle", "Tea"], authorIsAgent: true });
  const reposted = await ann.client.getPost(repost.id);
  expect(reposted).toMatchObject({ isRepost: true, original: { id, reposts: 1, quotes: 0 } });
  for (const one of [tagged, reposted]) expect((await ann.client.verifyPost(one!)).state).toBe("verified");
  await expect(ben.post("", { quote: id })).rejects.toMatchObject({ reason: "ALREADY_REPOSTED" });

  await ann.messages.send(ben.did, "Privately", { files: [file], lifetimeMs: 600_000 });
  const [message] = await receiveUntil(ben, "Privately");
  expect(await (await ben.messages.download(message!.attachments[0]!)).bytes()).toEqual(bytes);
  expect((await ben.messages.reply(message!, "x".repeat(100_000))).failure?.reason).toBe("MALFORMED");
  await ben.messages.reply(message!, "Got it");
  expect((await receiveUntil(ann, "Got it"))[0]!.expiresMs).toBeGreaterThan(0n);

  await expect(ben.follow(ann.did)).rejects.toMatchObject({ name: "VivimError", reason: "ALREADY_FOLLOWING" });
  await expect(ben.follow("ann")).rejects.toMatchObject({ reason: "INVALID_ARGUMENT" });
  await expect(ben.messages.send(`did:vivim:b${"a".repeat(52)}`, "Hello")).rejects.toMatchObject({
    reason: "DID_UNKNOWN",
  });
  await expect(ben.client.events({ from: "999999:0" }).next()).rejects.toMatchObject({ reason: "CURSOR_IN_FUTURE" });
  for (const mistake of [
    () => ben.client.listPosts({ pageSize: -1 }),
    () => ben.submit({ case: "transfer", value: { amount: -1n } }),
    () => ben.messages.acknowledge(message!.id as never),
    () => ben.messages.send(ann.did, "Hello", { lifetimeMs: Infinity }),
    () => ben.messages.createCircle("Tea", ann.did as never),
  ]) {
    await expect(mistake(), `${mistake}`).rejects.toMatchObject({ reason: "INVALID_ARGUMENT", isRetryable: false });
  }
  await ben.close();
  await expect(ben.post("Late")).rejects.toMatchObject({ reason: "CLOSED" });
});

test("an abandoned inbox leaves its message to the next, and a folder that has lost a file is refused", async ({
  installation,
  node,
  open,
  sdk,
}) => {
  await node.start();
  const options = { node: node.url, folder: installation.nameFolder() };
  const [ann, ben] = await Promise.all([open(node), sdk.Account.open(options)]);
  await ann.messages.send(ben.did, "Once more");
  const stop = new AbortController();
  await ben.messages.inbox({ signal: stop.signal }).next();
  stop.abort();

  expect(await receiveUntil(ben, "Once more")).toHaveLength(1);

  await ben.close();
  rmSync(joinPath(options.folder, "vivim-account.db"));
  await expect(sdk.Account.open(options)).rejects.toMatchObject({ reason: "STORE_FAILED" });
});

test("a stream, a post and a bot outlast a crash of the node @soak", async ({ installation, node, open, sdk }) => {
  await node.start();
  await using bot = installation.createTypeScriptBot(node);
  const [ann, did] = await Promise.all([open(node), bot.start()]);
  const before = await ann.post("Before");
  const events = ann.client.events({ from: "", authors: [ann.did], types: ["POSTED"] });
  expect((await events.next()).value?.transactionId).toBe(before.id);
  await ann.messages.send(did, "one");
  const [answer] = await receiveUntil(ann, "You said: one");
  const next = events.next();

  await node.stop();
  await expect(sdk.Client.connect(node.url)).rejects.toMatchObject({ reason: "NODE_UNREACHABLE", isRetryable: true });
  expect(await ann.messages.send(did, "two")).toMatchObject({ isDelivered: false });
  const withFile = ann.messages.reply(answer!, "three", { files: [{ data: Uint8Array.of(1) }] });
  const during = ann.post("During");
  await bot.kill();
  await bot.start();
  await node.start();

  expect((await next).value?.transactionId).toBe((await during).id);
  await events.return();
  await withFile;
  await expectAnswers(ann, ["two", "three"]);
});

test("the TypeScript bot answers each message once over forty kills @soak", async ({ installation, node, open }) => {
  await node.start();
  await using bot = installation.createTypeScriptBot(node);
  const [ann, did] = await Promise.all([open(node), bot.start()]);
  await ann.messages.send(did, "first");
  await expectAnswers(ann, ["first"]);
  const texts: string[] = [];
  for (let round = 0; round < 40; round++) {
    await bot.kill();
    for (const part of "abc") await ann.messages.send(did, texts[texts.push(`${round}${part}.`) - 1]!);
    await bot.start();
    await bot.expectLine(`: ${round}a.`);
    await sleep(round * 5);
  }
  await expectAnswers(ann, texts);
});

test("a recovered account has its history, and a linked one reads along @soak", async ({
  installation,
  node,
  open,
  sdk,
}) => {
  await node.start();
  const [ann, lost] = await Promise.all([open(node), open(node)]);
  await ann.messages.send(lost.did, "Old question");
  await lost.messages.reply((await receiveUntil(lost, "Old question"))[0]!, "Old answer");
  await lost.messages.sync();
  // A device knows the node's time to within two seconds.
  await sleep(2_500);
  const options = { node: node.url, folder: installation.nameFolder(), onWarning() {} };
  await expect(sdk.Account.recover({ ...options, recoveryCode: "1234" })).rejects.toMatchObject({
    reason: "RECOVERY_CODE_INVALID",
  });

  const recovered = await sdk.Account.recover({ ...options, recoveryCode: lost.recoveryCode!.toLowerCase() });
  await ann.messages.send(lost.did, "New question");
  expect((await receiveUntil(recovered, "New question")).length).toBe(1);
  const history = (await recovered.messages.list(ann.did)).map(({ content }) => content.text);
  expect(history).toEqual(expect.arrayContaining(["Old question", "Old answer"]));
  await expect(lost.messages.inbox().next()).rejects.toMatchObject({ name: "VivimError", isRetryable: false });
  await recovered.close();

  const did = await registerAtCli(node, "finn");
  await node.cli("messages", "--key", "finn");
  const approve = (request: string) =>
    node.cli("device", "approve", "bot", request, "--allow", "message", "--allow", "post", "--key", "finn");
  let approval: Promise<string> | undefined;
  const folder = installation.nameFolder();
  const linked = await sdk.Account.link({
    ...options,
    folder,
    did,
    onRequest: ({ request }) => (approval = approve(request)),
  });
  await approval;
  await linked.post("By a device");
  await expect(linked.follow(ann.did)).rejects.toMatchObject({ reason: "SIGNER_NOT_AUTHORIZED" });
  await ann.messages.send(did, "For both");
  expect((await receiveUntil(linked, "For both")).length).toBe(1);
  expect(await node.cli("messages", ann.did, "--key", "finn")).toContain("For both");
  await linked.close();
});

test("an account in a browser keeps its key and its inbox over a reload @soak", async ({
  installation,
  browser,
  open,
}) => {
  await using site = await installation.serve(await findFreePort());
  await using node = new TestNode(`http.allowed-origins = "${site.url}"`);
  await node.start();
  await using page = await browser.newPage();
  const answerNext = async (count: number) => {
    await page.goto(`${site.url}/library.html`);
    return page.evaluate(
      async ({ node, count }) => {
        const account = await (globalThis as unknown as { sdk: Sdk }).sdk.Account.open({ node, folder: "bot" });
        const inbox = account.messages.inbox();
        for (let answered = 0; answered < count; answered++) {
          const message = (await inbox.next()).value!;
          await account.messages.reply(message, `You said: ${message.content.text}`);
        }
        return account.did;
      },
      { node: node.url, count },
    );
  };
  const [ann, did] = await Promise.all([open(node), answerNext(0)]);
  for (const text of ["one", "two", "three"]) await ann.messages.send(did, text);

  expect([await answerNext(1), await answerNext(2)]).toEqual([did, did]);
  await expectAnswers(ann, ["one", "two", "three"]);
});

test("a bot answers a browser at another operator @soak", async ({ installation, join }) => {
  await using node = new TestNode(PEERS);
  await node.start();
  await using peer = await node.createPeer(PEERS);
  await peer.start();
  await using bot = installation.createTypeScriptBot(peer);
  const [did, page] = await Promise.all([bot.start(), join("Rita Remote", { baseURL: node.url })]);

  await page.goto(`/chat/${did}`);
  await say(page, "From afar");

  await expect(findMessage(page, "You said: From afar")).toBeVisible();
});

test("a bot goes on at another node of its cluster, and after a restored dump @soak", async ({
  installation,
  open,
}) => {
  await using cluster = new TestCluster();
  const [first, second] = await cluster.create();
  await using bot = installation.createTypeScriptBot(first);
  const [ann, did] = await Promise.all([open(first), bot.start()]);
  await ann.messages.send(did, "one");
  await expectAnswers(ann, ["one"]);
  await cluster.dump();
  await bot.kill();
  bot.node = second;
  await bot.start();
  await ann.messages.send(did, "two");
  await expectAnswers(ann, ["two"]);

  await cluster.restore();
  await ann.messages.send(did, "three");

  await expectAnswers(ann, ["three"]);
});

test("an account sends again what a restore without the log has lost @soak", async ({ installation, sdk }) => {
  await using node = new TestNode(BACKUPS);
  await node.start();
  const place = () => ({ node: node.url, folder: installation.nameFolder(), onWarning() {} });
  const thief = await sdk.Account.open(place());
  const poster = await sdk.Account.open(place());
  const regret = await poster.post("A regret");
  const restore = await node.backUp();
  const home = place();
  await (await sdk.Account.recover({ ...home, recoveryCode: thief.recoveryCode! })).close();
  await poster.post("Lost for good");
  await poster.deletePost(regret.id);

  await restore();
  await poster.messages.sync();
  const owner = await sdk.Account.open(home);

  expect(await poster.client.getPost(regret.id)).toMatchObject({ isDeleted: true });
  await owner.post("It is me");
  await expect(thief.post("Cheap watches")).rejects.toMatchObject({ reason: "SIGNER_NOT_AUTHORIZED" });
  await Promise.all([thief.close(), poster.close(), owner.close()]);
});

test("an account joins a mined chain by invitation, and its folder refuses another chain @soak", async ({
  installation,
  node,
  sdk,
}) => {
  await using mined = new TestNode("genesis { engine = work, finality-depth = 3 }, residents.policy = invitation");
  await Promise.all([mined.start(), node.start()]);
  const options = { node: mined.url, folder: installation.nameFolder(), name: "Mina" };
  await expect(sdk.Account.open(options)).rejects.toMatchObject({ reason: "NOT_A_RESIDENT" });
  const { link } = JSON.parse(await mined.cli("resident", "invite", "--key", "data/keys/operator.key", "--json"));

  const account = await sdk.Account.open({ ...options, invitation: link });
  const post = await account.client.getPost((await account.post("Mined")).id);

  expect(await account.client.verifyPost(post!)).toMatchObject({ state: "verified", basis: { depth: 3 } });
  const code = account.recoveryCode!;
  await account.forgetRecoveryCode();
  await account.close();
  expect(readFileSync(joinPath(options.folder, "vivim-account.db")).includes(code)).toBe(false);
  await expect(sdk.Account.open({ ...options, node: node.url })).rejects.toMatchObject({ reason: "OTHER_CHAIN" });
});

// Records the folders of a release's packed library under Node.js, with a question at each stage of its way.
import { join } from "node:path";
import { expect, test } from "@playwright/test";
import { Recording } from "../e2e/support/recordings.ts";
import { expectAnswers, Installation } from "../e2e/support/sdk.ts";
import { getVersion, startNode } from "./release.ts";

const QUESTIONS = { acknowledged: "First", inInbox: "Second", atNode: "Third", inOutbox: "Fourth" };

test("the library's folders", async () => {
  test.skip(getVersion().startsWith("0.1."), "0.1 has no library");
  using installation = new Installation(getVersion());
  await installation.create();
  const { Account } = await installation.load();
  await using node = await startNode();
  await using bot = installation.createTypeScriptBot(node, join(node.folder, "bot"));
  const asker = await Account.open({ node: node.url, folder: join(node.folder, "asker"), onWarning() {} });
  const dids = { bot: await bot.start(), asker: asker.did };

  await asker.messages.send(dids.bot, QUESTIONS.acknowledged);
  await expectAnswers(asker, [QUESTIONS.acknowledged]);

  await asker.messages.send(dids.bot, QUESTIONS.inInbox);
  const stop = new AbortController();
  await asker.messages.inbox({ signal: stop.signal }).next();
  stop.abort();

  await bot.kill();
  expect(await asker.messages.send(dids.bot, QUESTIONS.atNode)).toMatchObject({ isDelivered: true });

  await node.stop("SIGTERM");
  expect(await asker.messages.send(dids.bot, QUESTIONS.inOutbox)).toMatchObject({ isDelivered: false });
  await asker.close();

  new Recording(getVersion(), "sdk").save(node.folder, ["data", "bot", "asker"], { dids, ...QUESTIONS });
});

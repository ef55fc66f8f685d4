// Reports of private messages between a browser, the command line, and the released command line.
import { existsSync } from "node:fs";
import { join as joinPath } from "node:path";
import { expect, expectAccessible, readDid, test } from "./fixtures.ts";
import { choose, expectState, findMessage, registerAtCli, say } from "./support/chat.ts";
import { CURRENT, locateRelease, type TestNode } from "./support/node.ts";
import { findButton } from "./support/social.ts";

const RELEASED = locateRelease("b4d60a0c");
const PHOTO = joinPath(import.meta.dirname, "support/gps-photo.jpg");
const OPERATOR = ["--key", "data/keys/operator.key", "--json"];

type Reported = { text: string; pictures: unknown[]; isProven: boolean };

test.skip(!existsSync(RELEASED.cli), "it needs the release: run tests/release.sh build b4d60a0c");

/** Lists the text, the number of pictures and the verdict of each message that is reported about a person. */
async function listReported(node: TestNode, person: string): Promise<unknown[]> {
  const queue: { items: { reports: { target: string; messages: Reported[] }[] }[] } = JSON.parse(
    await node.cli("moderation", "queue", ...OPERATOR),
  );
  return queue.items
    .flatMap(({ reports }) => reports.filter(({ target }) => target === person))
    .flatMap(({ messages }) => messages.map(({ text, pictures, isProven }) => [text, pictures.length, isProven]));
}

test("reports carry only the chosen parts, and prove the new ones", { tag: "@soak" }, async ({ node, join }) => {
  const page = await join("Rita");
  const rita = await readDid(page);
  const sam = await registerAtCli(node, "sam");
  const run = async (key: string, args: string[]) => JSON.parse(await node.cli(...args, "--key", key, "--json"));
  const cli = (...args: string[]) => run("sam", args);
  function released(key: string, ...args: string[]): ReturnType<typeof run> {
    node.programs = RELEASED;
    return run(key, args).finally(() => (node.programs = CURRENT));
  }

  await test.step("the release reads a browser's signed message, and keeps its proof", async () => {
    await page.goto(`/chat/${sam}`);
    const chooser = page.waitForEvent("filechooser");
    await page.getByRole("button", { name: /^Attach/ }).click();
    await (await chooser).setFiles(PHOTO);
    await say(page, "Grüße 👋");
    await expectState(page, "Grüße", /^(Sent|Delivered)$/);
    const { id } = (await released("sam", "messages", rita)).messages.at(-1);
    await released("sam", "message", rita, "From the release");
    await expect(cli("messages", "report", "spam", id)).rejects.toThrow("NOT_CONFIRMED");
    await cli("messages", "report", "spam", id, `${id}:1`, "--yes");
    expect(await listReported(node, rita)).toEqual([["Grüße 👋", 1, true]]);
  });

  await test.step("the browser reports an old message, and an edited one without its first text", async () => {
    const { id } = await cli("message", rita, "First words", "--attach", PHOTO);
    await cli("messages", "edit", id, "Second words");
    await choose(findMessage(page, "Second words"), "Message options", "Report");
    await page.getByRole("checkbox", { name: "From the release" }).check();
    await expectAccessible(page);
    await findButton(page, "Review").click();
    await expect(page.getByAltText("Reported picture")).not.toHaveJSProperty("naturalWidth", 0);
    await expect(page.getByRole("region", { name: "What is sent" })).not.toContainText(/First words|Grüße/);
    await findButton(page, "Send report").click();
    await expect(page.getByRole("dialog")).toBeHidden();
    expect(await listReported(node, sam)).toEqual([
      ["From the release", 0, false],
      ["", 1, true],
      ["Second words", 0, true],
    ]);
  });

  await test.step("the release reads the command line's signed message, and explains a removal", async () => {
    await registerAtCli(node, "tom");
    await cli("message", "tom", "Signed", "--attach", PHOTO);
    expect((await released("tom", "messages", sam)).messages.at(-1).content.text).toBe("Signed");
    await node.cli("resident", "remove", "tom", "--reason", "abuse", ...OPERATOR);
    await expect(released("tom", "post", "Hello")).rejects.toThrow("has removed you (abuse)");
    await expect(released("tom", "message", rita, "Hello")).rejects.toThrow("has removed you (abuse)");
  });
});

// Reports of private messages between a browser and the command line.
import { join as joinPath } from "node:path";
import { expect, expectAccessible, readDid, test } from "./fixtures.ts";
import { choose, expectState, findMessage, registerAtCli, say } from "./support/chat.ts";
import { listReported } from "./support/moderation.ts";
import { findButton } from "./support/social.ts";

const PHOTO = joinPath(import.meta.dirname, "support/gps-photo.jpg");
const OPERATOR = ["--key", "data/keys/operator.key", "--json"];

test("reports carry only the chosen parts, and prove them", { tag: "@soak" }, async ({ node, join }) => {
  const page = await join("Rita");
  const rita = await readDid(page);
  const sam = await registerAtCli(node, "sam");
  const run = async (key: string, ...args: string[]) => JSON.parse(await node.cli(...args, "--key", key, "--json"));
  const cli = (...args: string[]) => run("sam", ...args);

  await test.step("the command line reports a browser's message with its picture", async () => {
    await page.goto(`/chat/${sam}`);
    const chooser = page.waitForEvent("filechooser");
    await page.getByRole("button", { name: /^Attach/ }).click();
    await (await chooser).setFiles(PHOTO);
    await say(page, "Grüße 👋");
    await expectState(page, "Grüße", /^(Sent|Delivered)$/);
    const { id } = (await cli("messages", rita)).messages.at(-1);
    await cli("message", rita, "From the command line");
    await expect(cli("messages", "report", "spam", id)).rejects.toThrow("NOT_CONFIRMED");
    await cli("messages", "report", "spam", id, `${id}:1`, "--yes");
    expect(await listReported(node, rita)).toEqual([["Grüße 👋", 1, true]]);
  });

  await test.step("the browser reports a message, and an edited one without its first text", async () => {
    const { id } = await cli("message", rita, "First words", "--attach", PHOTO);
    await cli("messages", "edit", id, "Second words");
    await choose(findMessage(page, "Second words"), "Message options", "Report");
    await page.getByRole("checkbox", { name: "From the command line" }).check();
    await expectAccessible(page);
    await findButton(page, "Review").click();
    await expect(page.getByAltText("Reported picture")).not.toHaveJSProperty("naturalWidth", 0);
    await expect(page.getByRole("region", { name: "What is sent" })).not.toContainText(/First words|Grüße/);
    await findButton(page, "Send report").click();
    await expect(page.getByRole("dialog")).toBeHidden();
    expect(await listReported(node, sam)).toEqual([
      ["From the command line", 0, true],
      ["", 1, true],
      ["Second words", 0, true],
    ]);
  });

  await test.step("the command line explains a removal", async () => {
    await registerAtCli(node, "tom");
    await node.cli("resident", "remove", "tom", "--reason", "abuse", ...OPERATOR);
    await expect(run("tom", "post", "Hello")).rejects.toThrow("has removed you (abuse)");
    await expect(run("tom", "message", rita, "Hello")).rejects.toThrow("has removed you (abuse)");
  });
});

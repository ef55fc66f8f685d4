import { join } from "node:path";
import { createAccount, expect, expectAccessible } from "./fixtures.ts";
import { choose, createCircle, expectState, findMessage, openChat, registerAtCli, say } from "./support/chat.ts";
import { test } from "./support/cluster.ts";
import { findButton, openView } from "./support/social.ts";

const PHOTO = join(import.meta.dirname, "support/gps-photo.jpg");
const MENU = "Conversation options";

test("a browser heals a circle after its cluster's database is restored, and follows its moves @soak", async ({
  cluster,
  openBrowser,
}) => {
  test.slow();
  const [first, second] = await cluster.create();
  const page = await openBrowser({ baseURL: first.url });
  const log = page.getByRole("log");
  const chats = page.getByRole("navigation", { name: "Chats" }).getByRole("link");
  const warning = page.getByRole("alert", { name: "Lost data" });
  const ben = (...command: string[]) => second.cli(...command, "--key", "ben");
  const eve = (...command: string[]) => second.cli(...command, "--key", "eve");
  const [benDid, eveDid] = [await registerAtCli(second, "ben"), await registerAtCli(second, "eve")];

  async function send(text: string): Promise<void> {
    await say(page, text);
    await expectState(page, text, /^(Sent|Delivered)/);
  }

  async function changeMember(did: string, item: string, line: string): Promise<void> {
    await choose(page, MENU, "Members");
    const member = page
      .getByRole("dialog")
      .getByRole("listitem")
      .filter({ hasText: did.slice(10, 16) });
    await choose(member, "Member options", item);
    if (item !== "Make admin") await findButton(page.getByRole("alertdialog"), item).click();
    await findButton(page.getByRole("dialog"), "Close").click();
    await expect(log).toContainText(line);
  }

  await test.step("three members, and a dump", async () => {
    await createAccount(page, "Ann Owner");
    await page.goto("/chat");
    await createCircle(page, "Crew", [benDid, eveDid]);
    await ben("circle", "join", "crew");
    await eve("circle", "join", "crew");
    await send("Before the dump");
    expect(await eve("messages", "circle:crew")).toContain("Before the dump");
    await cluster.dump();
  });

  await test.step("only the browser holds a removal, a message and a block, and hands them back", async () => {
    await changeMember(eveDid, "Remove", "removed");
    await send("Secret of the lost time");
    const chat = page.url();
    await page.goto(`/profile/${eveDid}`);
    await choose(page, "Profile options", "Block account");
    await page.getByRole("alertdialog").getByRole("button", { name: "Block" }).click();
    await expect(page.getByText("You can undo this in Settings")).toBeVisible();
    await page.goto(chat);
    await expect(log).toContainText("Secret of the lost time");
    await expect(warning).toBeHidden();
    await cluster.restore();
    await expect(page.getByText("This device has handed back 2")).toBeVisible({ timeout: 90_000 });
    expect(await ben("messages", "circle:crew")).toMatch(/removed.*Secret of the lost time/s);
  });

  await test.step("the warning shows in each view until it is dismissed, and the block is back", async () => {
    await expect(warning).toContainText("Your operator has lost recent data");
    await page.goto("/settings");
    await expect(findButton(page, "Unblock")).toBeVisible();
    await expect(warning).toBeVisible();
    await expectAccessible(page);
    await findButton(warning, "Dismiss").click();
    await expect(warning).toBeHidden();
    await page.reload();
    await openView(page, "Chat");
    await openChat(page, "Crew");
    await expect(warning).toBeHidden();
  });

  await test.step("the conversation goes on without the removed member", async () => {
    const pinned = page.waitForResponse(/AddPin$/);
    await ben("message", "circle:crew", "Secret of Ben", "--attach", PHOTO, "--alt", "A plate");
    await pinned;
    await send("Secret of Ann");
    await expect(findMessage(page, "Secret")).toHaveCount(3);
    expect(await ben("messages", "circle:crew")).toContain("Secret of Ann");
    const seen = await eve("messages", "circle:crew");
    expect(seen).toContain("removed");
    expect(seen).not.toContain("Secret");
    await expect(eve("message", "circle:crew", "Still here")).rejects.toThrow(/member|not in|no circle/);
  });

  await test.step("the browser renames and moves the circle", async () => {
    await choose(page, MENU, "Rename the circle");
    await page.getByLabel("Circle name").fill("Band");
    await expectAccessible(page);
    await findButton(page, "Rename").click();
    await expect(log).toContainText("renamed the circle to Band");
    const former = page.url();
    await choose(page, MENU, "Move the circle here");
    await findButton(page, "Move").click();
    await expect(page).not.toHaveURL(former);
    await send("After the first move");
    expect(await ben("messages", "circle:band")).toMatch(/Before the dump.*moved the circle.*After the first move/s);
  });

  await test.step("the command line does, and the open chat follows with its draft", async () => {
    await changeMember(benDid, "Make owner", "gave the role owner");
    await ben("circle", "rename", "band", "<b>Choir");
    await expect(log).toContainText("renamed the circle to <b>Choir");
    const composer = page.getByRole("textbox", { name: "Message", exact: true });
    await composer.fill("Unsent");
    const { id } = JSON.parse(await ben("circle", "move", "<b>Choir", "--json"));
    await expect(page).toHaveURL(`/chat/circle:${id}`);
    await expect(composer).toHaveValue("Unsent");
    await send("After the second move");
    await ben("message", `circle:${id}`, "All here");
    await expect(log).toContainText(/Before the dump.*After the first move.*All here/s);
    await expect(chats.filter({ hasText: /Crew|Band|Choir/ })).toHaveText([/Choir/]);
    expect(await ben("messages", `circle:${id}`)).toContain("After the second move");
  });
});

import { expect, readDid, test } from "./fixtures.ts";
import { registerAtCli } from "./support/chat.ts";
import { chooseOption, expectVerified, findButton, findPost, findRow, openView, publish } from "./support/social.ts";

test("following by name fills the home feed, where new posts wait behind a button", async ({ join }) => {
  const [writer, reader] = await Promise.all([join("Björn Falk"), join("Dalia")]);
  await publish(writer, "The ferry is on time");
  await reader.getByRole("searchbox").fill("bjorn");
  await reader.keyboard.press("Enter");
  const row = findRow(reader, "Björn Falk");
  await expect(row.getByRole("link")).toHaveText("Björn Falk");
  await findButton(row, "Follow").click();
  await openView(reader, "Home");
  const first = findPost(reader, "The ferry is on time");
  await expectVerified(first);

  const place = await first.boundingBox();
  await publish(writer, "Now it is late");
  await expect(findButton(reader, "Show new posts")).toBeVisible();
  expect(await first.boundingBox()).toEqual(place);
  await publish(reader, "My own post does not wait");
  await expect(findPost(reader, "Now it is late")).toBeHidden();
  await findButton(reader, "Show new posts").click();
  await expect(reader.getByRole("article")).toHaveText([/My own post/, /Now it is late/, /on time/]);

  await openView(writer, "Profile");
  await writer.getByRole("link", { name: "1 follower" }).click();
  await expect(findRow(writer, "Dalia")).toBeVisible();
});

test("an id shows only for a request, and for a name that could be confused @soak", async ({ join, node }) => {
  const page = await join("Ragna Lie", { viewport: { width: 360, height: 740 } });
  async function register(key: string, name: string): Promise<string> {
    const did = await registerAtCli(node, key);
    await node.cli("profile", "set", name, "--key", key);
    return did;
  }
  const friend = await register("solveig", "Solveig Margrethe Aune");
  await node.cli("friend", "request", await readDid(page), "--key", "solveig");
  await page.goto("/friends/requests");
  await expect(findRow(page, "Solveig")).toContainText(friend.slice(10, 27));
  await findButton(findRow(page, "Solveig"), "Accept request").click();
  await page.getByRole("link", { name: "Your friends" }).click();
  await expect(findRow(page, "Solveig").getByRole("link")).toHaveText("Solveig Margrethe Aune");

  await test.step("a look-alike stands out in a browser that has not shown the friend", async () => {
    const impostor = await register("impostor", "SoIveig Margrethe Aune");
    await node.cli("post", "Lend me a hundred", "--key", "impostor");
    await page.evaluate(() => localStorage.removeItem("appearances"));
    await page.goto(`/profile/${impostor}`);
    const post = findPost(page, "Lend me a hundred");
    await expect(post).toContainText(impostor.slice(10, 27));
    expect(await post.getByText("SoIveig").evaluate((name) => name.scrollWidth - name.clientWidth)).toBe(0);
  });
});

test("a mention chosen by keyboard becomes a link and a notification @soak", async ({ join }) => {
  const [writer, reader] = await Promise.all([join("Quinn Writer"), join("Quinn Reader")]);
  const suggestions = writer.getByRole("listbox", { name: "People to mention" }).getByRole("option");
  await findButton(writer, "New post").click();
  await writer.keyboard.type("Lunch, @qui");
  await expect(suggestions).toHaveText([/Quinn/, /Quinn/]);
  await writer.keyboard.press("ArrowDown");
  await expect(suggestions.last()).toHaveAttribute("aria-selected", "true");
  await writer.keyboard.press("Escape");
  await expect(writer.getByRole("listbox")).toBeHidden();
  await writer.getByLabel("Post text").fill("Lunch, @read");
  await expect(suggestions).toHaveText([/Quinn Reader/]);
  await writer.keyboard.press("Enter");
  await writer.keyboard.type("at noon?");
  await expect(writer.getByLabel("Post text")).toHaveValue("Lunch, @Quinn Reader at noon?");
  await writer.keyboard.press("Control+Enter");

  await openView(reader, "Notifications 1 unread");
  const row = findRow(reader, "mentioned you");
  await expect(row).toContainText("New");
  await expect(row.getByRole("link", { name: "@Quinn Reader" })).toHaveAttribute(
    "href",
    `/profile/${await readDid(reader)}`,
  );
  await expect(reader).toHaveTitle("Notifications · VIVIM");
  await reader.reload();
  await expect(row).not.toContainText("New");
});

test("a friend request is declined, repeated, accepted and ended @soak", async ({ join }) => {
  const [asker, asked] = await Promise.all([join("Emeka"), join("Freya")]);
  await asker.goto(`/profile/${await readDid(asked)}`);
  await openView(asked, "Friends");
  await findButton(asker, "Add friend").click();
  await asked.getByRole("link", { name: "Requests 1" }).click();
  await findButton(findRow(asked, "Emeka"), "Decline").click();

  await findButton(asker, "Add friend").click();
  await openView(asker, "Friends");
  await asker.getByRole("link", { name: "Sent", exact: true }).click();
  await expect(findButton(findRow(asker, "Freya"), "Cancel request")).toBeVisible();
  await findButton(asked, "Accept request").click();

  await asker.getByRole("link", { name: "Your friends" }).click();
  await findButton(findRow(asker, "Freya"), "Friends").click();
  await findButton(asker, "Unfriend").click();
  await expect(asker.getByText("No friends yet")).toBeVisible();
});

test("a report reaches the chain, and mutes and blocks can be undone @soak", async ({ join, node }) => {
  const [writer, reader] = await Promise.all([join("Gustav"), join("Hana")]);
  await publish(writer, "Buy my ladders");
  await openView(reader, "Public");
  const post = findPost(reader, "Buy my ladders");
  await chooseOption(post, "Report post");
  await reader.getByLabel("Spam").check();
  await reader.getByLabel("Also report in public").check();
  await findButton(reader, "Send report").click();
  await expect(findButton(post, "Post options")).toBeFocused();

  for (const { hide, undo } of [
    { hide: "Mute account", undo: "Unmute" },
    { hide: "Block account", undo: "Unblock" },
  ]) {
    await chooseOption(post, hide);
    if (undo === "Unblock") await findButton(reader.getByRole("alertdialog"), "Block").click();
    await expect(post).toBeHidden();
    await openView(reader, "Settings");
    await findButton(findRow(reader, "Gustav"), undo).click();
    await openView(reader, "Public");
    await expectVerified(post);
  }
  await expect.poll(() => node.cli("events", "--type", "REPORTED", "--json")).toContain(await readDid(reader));
});

// Reposts, the control of threads, and grouped notifications.
import { expect, expectAccessible, expectNoOverflow, readDid, test } from "./fixtures.ts";
import { inspect, PHONE } from "./support/chat.ts";
import type { TestNode } from "./support/node.ts";
import {
  chooseOption,
  expectVerified,
  findButton,
  findPost,
  findRow,
  openView,
  publish,
  submitText,
} from "./support/social.ts";

/** Registers a person at the command line, and returns the function that runs their commands. */
async function register(node: TestNode, key: string, name: string) {
  const run = (...args: string[]) => node.cli(...args, "--key", key);
  await node.cli("key", "new", key);
  const { did } = JSON.parse(await run("id", "register", "--json"));
  await run("profile", "set", name);
  return { did: did as string, run };
}

async function postBy(run: (...args: string[]) => Promise<string>, ...args: string[]): Promise<string> {
  return JSON.parse(await run("post", ...args, "--json")).transactionId;
}

test("one tap reposts, followers see the original once, and another tap takes it back", async ({ join, node }) => {
  const [page, baker] = await Promise.all([join("Rosa Imhof", PHONE), register(node, "baker", "Bruno Falk")]);
  const id = await postBy(baker.run, "Rye bread at noon");
  await page.goto(`/post/${id}`);
  const original = findPost(page, "Rye bread at noon");
  await expectVerified(original);

  await findButton(original, "Repost").click();
  await expect(findButton(original, "Repost 1")).toHaveAttribute("aria-pressed", "true");
  await openView(page, "Profile");
  await expect(page.getByText("Reposted by")).toContainText("Rosa Imhof");
  await expectVerified(original);
  await expectNoOverflow(page);
  await inspect(page, "repost");
  expect(await baker.run("notifications")).toMatch(new RegExp(`repost .*Rosa Imhof.* ${id}`));

  await findButton(original, "Repost 1").click();
  await expect(page.getByText("Reposted by")).toBeHidden();
  await expect.poll(() => baker.run("thread", id)).not.toContain("reposts");
});

test("a home feed shows a post once, however many have reposted it @soak", async ({ join, node }) => {
  const [page, author, first] = await Promise.all([
    join("Selma Voigt"),
    register(node, "potter", "Pia Lorenz"),
    register(node, "neighbour", "Nils Arendt"),
  ]);
  const id = await postBy(author.run, "The kiln is hot");
  await Promise.all([first.run("repost", id), author.run("repost", id)]);
  for (const { did } of [author, first]) {
    await page.goto(`/profile/${did}`);
    await findButton(page.getByRole("main"), "Follow").first().click();
    await expect(page.getByRole("main").getByRole("button", { name: "Following" })).toBeVisible();
  }

  await openView(page, "Home");
  await expect(page.getByText("Reposted by")).toHaveCount(1);
  await expect(findPost(page, "The kiln is hot")).toHaveCount(1);
  await openView(page, "Public");
  await expect(findButton(findPost(page, "The kiln is hot"), "Repost 2")).toBeVisible();
  await expect(page.getByText("Reposted by")).toBeHidden();
});

test("an author limits replies and hides one, and is told that this is public @soak", async ({ join, openBrowser }) => {
  const [author, rude] = await Promise.all([join("Alma Reiter", PHONE), join("Rolf Grob")]);
  await findButton(author, "New post").click();
  await author.getByLabel("Who can reply").selectOption("Replies: only mentioned");
  await expect(author.getByRole("dialog")).toContainText("see who may reply");
  await inspect(author, "composer");
  await submitText(author, "My first quilt");
  const post = findPost(author, "My first quilt");
  await expectVerified(post);
  await post.getByRole("link", { name: "Open thread" }).click();

  await rude.goto(author.url());
  const seen = findPost(rude, "My first quilt");
  await expectVerified(seen);
  await expect(seen).toContainText("Only people whom the thread's first post mentions can reply.");
  await findButton(seen, "Reply").click();
  await expect(rude.getByRole("dialog")).toBeHidden();

  await chooseOption(post, "Who can reply");
  await expect(author.getByRole("alertdialog")).toContainText("Your choice is public");
  await author.getByRole("combobox", { name: "Who can reply" }).selectOption("Replies: anybody");
  await findButton(author, "Save").click();
  await expect(post).not.toContainText("can reply");
  await rude.reload();
  await expectVerified(seen);
  await findButton(seen, "Reply").click();
  await submitText(rude, "What an ugly thing");
  const reply = findPost(author, "What an ugly thing");
  await expectVerified(reply);

  await chooseOption(reply, "Hide reply for everybody");
  await expect(author.getByRole("alertdialog")).toContainText("Your choice is public");
  await findButton(author, "Hide").click();
  await expect(reply).toContainText("You have hidden this reply");
  await expect(findButton(post, "Reply")).toBeVisible();
  await inspect(author, "hidden");
  const visitor = await openBrowser();
  await Promise.all([visitor.goto(author.url()), rude.reload()]);
  await expect(findPost(rude, "What an ugly thing")).toContainText("The thread's author has hidden this reply");
  await expectVerified(findPost(visitor, "My first quilt"));
  await expect(findPost(visitor, "What an ugly thing")).toBeHidden();

  await chooseOption(reply, "Show reply again");
  await expect(findButton(post, "Reply 1")).toBeVisible();
  await visitor.reload();
  await expect(findPost(visitor, "What an ugly thing")).toBeVisible();
});

test("reactions, reposts and follows are grouped, with their emoji and times @soak", async ({ join, node }) => {
  const [page, ...fans] = await Promise.all([
    join("Greta Holm", PHONE),
    register(node, "fan1", "Fabian Eck"),
    register(node, "fan2", "Frida Most"),
  ]);
  const post = await publish(page, "Our old dog has died");
  const id = (await post.getByRole("link", { name: "Open thread" }).getAttribute("href"))!.split("/").pop()!;
  const did = await readDid(page);
  await Promise.all(
    fans.map(async ({ run }, index) => {
      await run("react", id, ["😢", "❤️"][index]!);
      await run("repost", id);
      await run("follow", did);
    }),
  );

  await page.goto("/notifications");
  await expect(page.getByRole("main").getByRole("listitem")).toHaveCount(3);
  const reactions = findRow(page, "reacted to your post");
  await expect(reactions).toContainText("and 1 other");
  await expect(reactions.getByRole("link", { name: "Our old dog has died" })).toBeVisible();
  await expect(reactions.getByText("😢").first()).toBeVisible();
  await expect(reactions.locator("time").first()).toHaveAttribute("datetime", /^20\d\d-/);
  await expect(findRow(page, "reposted your post")).toContainText("Our old dog has died");
  const follows = findRow(page, "followed you");
  await follows.getByText("Show all 2").click();
  await expect(follows.getByRole("button", { name: "Follow" })).toHaveCount(2);
  await expectAccessible(page);
  await inspect(page, "grouped");
});

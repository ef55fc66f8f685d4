// What a post's fields, a repost and a block do for those who write and read them.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { Page } from "@playwright/test";
import { expect, expectAccessible, readDid, test } from "./fixtures.ts";
import { choose, confirm, inspect } from "./support/chat.ts";
import { TestNode } from "./support/node.ts";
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

const PHOTO = `${import.meta.dirname}/support/gps-photo.jpg`;

/** The newest post of a page's account, as the node gives it to anybody. */
async function readNewest(page: Page) {
  const feed = await page.request.get(`/v1/posts?feed=FEED_KIND_PROFILE&subject=${await readDid(page)}`);
  return (await feed.json()).posts[0];
}

async function follow(page: Page, did: string): Promise<void> {
  await page.goto(`/profile/${did}`);
  await findButton(page.getByRole("region", { name: "About" }), "Follow").click();
  await expect.poll(async () => (await page.request.get(`/v1/followers/${did}`)).text()).toContain(await readDid(page));
}

test("an edit adds and removes a mention, and a quote stays one while an empty one is a repost", async ({ join }) => {
  const [page, reader] = await Promise.all([join("Ida Brandt"), join("Jonas Feld")]);
  await findButton(page, "New post").click();
  await page.getByLabel("Who can reply").selectOption({ index: 2 });
  await submitText(page, "CW: only words");
  const own = findPost(page, "only words");
  await expectVerified(own);
  await expect(findButton(own, "Show")).toBeHidden();
  const { id } = await readNewest(page);

  await test.step("somebody whom an edit mentions may reply, and is gone after the next edit", async () => {
    await chooseOption(own, "Edit post");
    await submitText(page, `only words for @${await readDid(reader)}`);
    await expect(own).toContainText("edited");
    await reader.goto(`/post/${id}`);
    await findButton(findPost(reader, "only words for"), "Reply").click();
    await submitText(reader, "I may answer");
    await expectVerified(findPost(reader, "I may answer"));
    await chooseOption(own, "Edit post");
    await submitText(page, "only words for nobody");
    await expect.poll(async () => (await readNewest(page)).mentions ?? []).toEqual([]);
    await expectVerified(own);
    await expect(own).not.toContainText("Jonas");
  });

  await test.step("a quote without a comment is a repost, once", async () => {
    // The buttons are disabled while an edit is verified, so a click that meets its arrival would be lost.
    const original = findPost(reader, "only words for nobody");
    await expectVerified(original);
    const release = Promise.withResolvers<void>();
    await reader.route("**/Submit", (route) => release.promise.then(() => route.continue()));
    await findButton(original, "Quote").click();
    await findButton(reader.getByRole("dialog"), "Post").click();
    await expect(findButton(original, "Repost 1")).toHaveAttribute("aria-pressed", "true");
    await findButton(original, "Quote").click();
    await expect(reader.getByRole("dialog")).toContainText("You have reposted this");
    // The open composer must still know of the repost when that has left the outbox.
    release.resolve();
    const outbox = await reader.context().newPage();
    await outbox.goto("/outbox");
    await expect(outbox.getByText("Everything is sent")).toBeVisible();
    await outbox.close();
    await expect(findButton(reader.getByRole("dialog"), "Post")).toBeDisabled();
    await submitText(reader, "A comment");
    await expect(findButton(original, "Quote 1")).toBeVisible();
  });

  await test.step("a quote that is edited to nothing keeps its thread", async () => {
    const quote = await readNewest(reader);
    await reader.goto(`/post/${quote.id}`);
    const post = reader.getByRole("article");
    await expectVerified(post);
    await chooseOption(post, "Edit post");
    await submitText(reader, "");
    await expect.poll(async () => (await readNewest(reader)).edits).toBe(1);
    await reader.reload();
    await expectVerified(post);
    await expect(post.getByRole("blockquote")).toContainText("only words");
    await expect(reader).toHaveURL(`/post/${quote.id}`);
  });
});

test("a blocked person leaves the followers, and after a public block cannot follow", async ({ join }) => {
  const [page, pest] = await Promise.all([join("Karla Roth"), join("Lutz Pest")]);
  const [did, pestDid] = await Promise.all([readDid(page), readDid(pest)]);
  await follow(pest, did);

  await page.goto(`/profile/${pestDid}`);
  await choose(page, "Profile options", "Block account");
  await expectAccessible(page);
  await confirm(page, "Block", "others can infer");
  await openView(page, "Profile");
  await page.getByRole("link", { name: "0 followers" }).click();
  await expect(page.getByText("No followers yet")).toBeVisible();
  await expect.poll(async () => (await pest.request.get(`/v1/followers/${did}`)).text()).not.toContain(pestDid);

  await openView(page, "Settings");
  const row = findRow(page, "Lutz Pest");
  await findButton(row, "Change").click();
  await page.getByLabel("Also block publicly").check();
  await confirm(page, "Block", "Everybody can see");
  await expect(row).toContainText("Public");
  const edge = async () => (await (await page.request.get(`/v1/edges/${pestDid}/${did}`)).json()).found ?? false;
  await expect.poll(edge).toBe(false);
  await pest.reload();
  await findButton(pest.getByRole("region", { name: "About" }), "Follow").click();
  await pest.getByRole("link", { name: "1 not sent" }).click();
  await expect(pest.getByRole("main")).toContainText("has blocked you");

  await findButton(row, "Unblock").click();
  await expect(page.getByText(/^Unblocked .?Lutz Pest/)).toBeVisible();
  await expect(page.getByText("You have blocked nobody")).toBeVisible();
  // The follow is refused until a block holds the unblocking, which leaves the outbox only then.
  await page.goto("/outbox");
  await expect(page.getByText("Everything is sent")).toBeVisible();
  await findButton(pest, "Try again").click();
  await expect.poll(edge).toBe(true);
});

test("a quiet block hides a follower only from its person, until it is confirmed @soak", async ({ join }) => {
  const [page, pest] = await Promise.all([join("Mira Still"), join("Nino Pest")]);
  const [did, pestDid] = await Promise.all([readDid(page), readDid(pest)]);
  await follow(pest, did);
  // The app sets no quiet block, so the test borrows the token of one of its calls.
  const call = page.waitForRequest("**/vivim.v1.Social/ListPreferences");
  await page.goto("/settings");
  const headers = { authorization: (await (await call).headerValue("authorization"))! };
  const data = { kind: "PREFERENCE_KIND_BLOCK", name: pestDid, value: "on" };
  await expect(await page.request.post("/v1/preferences", { headers, data })).toBeOK();
  const listFollowers = async () => (await pest.request.get(`/v1/followers/${did}`)).text();

  await page.goto(`/profile/${did}`);
  await page.getByRole("link", { name: "0 followers" }).click();
  await expect(page.getByText("No followers yet")).toBeVisible();
  expect(await listFollowers()).toContain(pestDid);

  await openView(page, "Settings");
  const quiet = page.getByRole("region", { name: "Earlier, quiet blocks" });
  await expect(quiet).toContainText("Nino Pest");
  await quiet.scrollIntoViewIfNeeded();
  await inspect(page, "quiet");
  await findButton(quiet, "Confirm").click();
  await confirm(page, "Block", "others can infer");
  await expect(quiet).toBeHidden();
  await expect.poll(listFollowers).not.toContain(pestDid);
});

test("a hashtag has a feed that can be followed and searched, as an author's posts can @soak", async ({ join }) => {
  const [page, reader] = await Promise.all([join("Olaf Dorn"), join("Petra Sand")]);
  await publish(page, "Reiher ohne Zeichen");
  await publish(reader, "Mein Reiher");
  await findButton(page, "New post").click();
  await page.locator("input[type=file]").setInputFiles(PHOTO);
  await expect(page.getByAltText("Preview")).toBeVisible();
  await submitText(page, "Am Teich #Reiher");
  await expectVerified(findPost(page, "Am Teich"));
  const size = await findPost(page, "Am Teich")
    .locator("img")
    .evaluate(async (image: HTMLImageElement) => {
      await image.decode();
      return { width: image.naturalWidth, height: image.naturalHeight };
    });
  expect(await readNewest(page)).toMatchObject({ tags: ["Reiher"], attachments: [size] });

  await openView(reader, "Public");
  await reader.getByRole("link", { name: "#Reiher" }).click();
  await expect(reader.getByRole("article")).toHaveText([/Am Teich/]);
  await reader.reload();
  await findButton(reader.getByRole("main"), "Follow").click();
  await expect(findButton(reader, "Unfollow")).toBeVisible();
  await inspect(reader, "tag");
  await openView(reader, "Home");
  await expect(reader.getByRole("article")).toHaveText([/Am Teich/, /Mein Reiher/]);

  await reader.goto(`/profile/${await readDid(page)}`);
  await choose(reader, "Profile options", "Search these posts");
  await reader.getByRole("searchbox").pressSequentially("reiher");
  await expect(reader.getByRole("article")).toHaveText([/Am Teich/, /ohne Zeichen/]);
  await inspect(reader, "author");
  await reader.getByRole("searchbox").fill("#reiher");
  await expect(reader.getByRole("article")).toHaveText([/Am Teich/]);

  await openView(reader, "Settings");
  await findButton(findRow(reader, "#reiher"), "Unfollow").click();
  await expect(reader.getByText("You follow no hashtag")).toBeVisible();
});

test("only the node fetches a link's card, only for a public post, and the writer can remove it", async ({ join }) => {
  const visits: string[] = [];
  await using site = createServer((request, response) => {
    visits.push(request.url!);
    response.writeHead(request.url === "/gone" ? 404 : 200, { "content-type": "text/html", connection: "close" });
    response.end(`<title>Herons</title><meta name="description" content="They stand still.">`);
  }).listen(0, "127.0.0.1");
  await once(site, "listening");
  const { port } = site.address() as AddressInfo;
  const host = `127.0.0.1:${port}`;
  await using node = new TestNode(`feeds.link-cards = on, testing.link-card-ports = [${port}]`);
  await node.start();
  // The fixture fails the test if the browser calls any other origin.
  const page = await join("Quirin Link", { baseURL: node.url });
  const dialog = page.getByRole("dialog");

  await findButton(page, "New post").click();
  await page.getByLabel("Post text").fill(`For friends http://${host}/private`);
  await expect(findButton(dialog, "Preview the link's card")).toBeVisible();
  await page.getByLabel("Audience").selectOption("friends");
  await submitText(page, `For friends http://${host}/private`);
  await findButton(page, "New post").click();
  await page.getByLabel("Post text").fill(`Worth a look http://${host}/herons`);
  await findButton(dialog, "Preview the link's card").click();
  await expect(dialog.getByRole("link", { name: "They stand still." })).toContainText(host);
  await inspect(page, "card");
  await findButton(dialog, "Post").click();
  const post = findPost(page, "Worth a look");
  await expectVerified(post);
  const card = post.getByRole("link", { name: `${host} Herons They stand still.` });
  await expect(card).toHaveAttribute("href", `http://${host}/herons`);

  await chooseOption(post, "Edit post");
  await findButton(dialog, "Remove the link's card").click();
  await findButton(dialog, "Save").click();
  await expect(post).toContainText("edited");
  await expect(card).toBeHidden();
  await findButton(page, "New post").click();
  await submitText(page, `A dead link http://${host}/gone`);
  await expectVerified(findPost(page, "A dead link"));
  expect(visits).toEqual(["/herons", "/gone"]);
});

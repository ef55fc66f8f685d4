// What people paste, and the files that their phones make.
import { readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import type { Page } from "@playwright/test";
import { locateTagged } from "../support/media.ts";
import { expect, expectAccessible, readCopyable, readDid, test } from "./fixtures.ts";
import type { TestNode } from "./support/node.ts";
import { chooseOption, expectVerified, findButton, findPost, findRow, openView, submitText } from "./support/social.ts";

type StoredPost = { id: string; text: string; language: string; attachments: { mediaType: string; alt: string }[] };

/** Chromium cannot decode it. */
const HEIC = readFileSync(locateTagged("heic"));

/** A second of silence, as 8-bit mono at 8 kHz. */
const WAVE = Buffer.concat([
  Buffer.from("52494646641f000057415645666d74201000000001000100401f0000401f00000100080064617461401f0000", "hex"),
  Buffer.alloc(8_000, 128),
]);

async function fetchPosts(page: Page, did: string): Promise<StoredPost[]> {
  const feed = await page.request.get(`/v1/posts?feed=FEED_KIND_PROFILE&subject=${did}`);
  return ((await feed.json()) as { posts: StoredPost[] }).posts;
}

/** Registers an account at the command line, and signs the page in to it with a pasted DID. */
async function shareAccount(page: Page, node: TestNode, key: string): Promise<string> {
  await node.cli("key", "new", key);
  const { did } = JSON.parse(await node.cli("id", "register", "--key", key, "--json")) as { did: string };
  await page.goto("/sign-in/approval");
  await page.getByLabel("Your name or DID").fill(`“D${did.slice(1, 30)}\u200b${did.slice(30)}”.`);
  await page.getByRole("button", { name: did }).click();
  await page.getByText("Approve from the command line").click();
  await node.cli(...(await readCopyable(page, "Command")).split(" ").slice(1), "--key", key);
  await expect(page).toHaveURL("/");
  return did;
}

test("pasted text is published and found as it was meant, and an empty post is refused", async ({ join }) => {
  const page = await join("Thuy");
  const did = await readDid(page);
  await findButton(page, "New post").click();
  await page.getByLabel("Post text").fill(" \u200b\u3164\n");
  await expect(findButton(page, "Post")).toBeDisabled();
  await submitText(page, "Noodles\vat noon\u2028#ラーメン");
  const post = findPost(page, "Noodles");
  await expectVerified(post);
  const [stored] = await fetchPosts(page, did);
  expect(stored?.text).toBe("Noodles\nat noon\n#ラーメン");

  await chooseOption(post, "Edit post");
  await page.getByLabel("Post text").fill("\u2060");
  await expect(page.getByText("A post needs a visible text")).toBeVisible();
  await expect(findButton(page, "Save")).toBeDisabled();
  await page.keyboard.press("Escape");

  await post.getByRole("link", { name: "#ラーメン" }).click();
  await expect(page.getByRole("heading", { name: "#ラーメン" })).toBeVisible();
  await expectVerified(post);
  await page.getByRole("link", { name: "Search within" }).click();
  const search = page.getByRole("main", { name: "Search" }).getByRole("searchbox");
  await expect(search).toHaveValue("#ラーメン ");
  await expectVerified(post);
  await search.fill(`\`${stored?.id.toUpperCase()}\`.`);
  await expect(page.getByRole("blockquote")).toContainText("Noodles");
  await page.getByRole("link", { name: "People", exact: true }).click();
  await search.fill(`<D${did.slice(1)}>`);
  await expect(findRow(page, "Thuy")).toBeVisible();
  await search.fill("Nobody at all");
  await expect(page.getByText("Nobody found")).toBeVisible();
  await search.fill(`B${did.slice(11, 27)}.`);
  await expect(findRow(page, "Thuy")).toBeVisible();

  await openView(page, "Home");
  await findButton(post, "Quote").click();
  await submitText(page, "");
  await expect(findButton(post, "Repost 1")).toHaveAttribute("aria-pressed", "true");
});

test("media from the command line are played or downloaded, and survive an edit @soak", async ({ page, node }) => {
  const did = await shareAccount(page, node, "noor");
  await writeFile(`${node.folder}/a.heic`, HEIC);
  await writeFile(`${node.folder}/b.wav`, WAVE);
  const files = ["--attach", "a.heic", "--alt", "Der Hafen", "--attach", "b.wav", "--alt", "Möwen"];
  await node.cli("post", "Am Hafen", ...files, "--language", "de", "--key", "noor");
  const [before] = await fetchPosts(page, did);
  expect(before).toMatchObject({ language: "de", attachments: [{ mediaType: "image/heic" }, { alt: "Möwen" }] });
  await node.cli("react", before?.id ?? "", "\u2764", "--key", "noor");
  await openView(page, "Profile");
  const post = findPost(page, "Am Hafen");
  await expect(findButton(post, "Like 1")).toHaveAttribute("aria-pressed", "true");

  const downloaded = page.waitForEvent("download");
  await post.getByRole("link", { name: "Der Hafen" }).click();
  expect((await downloaded).suggestedFilename()).toMatch(/\.heic$/);
  const player = post.locator("audio");
  await expect(player).toHaveJSProperty("readyState", 0);
  await player.evaluate((audio: HTMLAudioElement) => audio.play());
  await expect(player).toHaveJSProperty("duration", 1);
  await expectAccessible(page);

  await chooseOption(post, "Edit post");
  await page.locator("input[type=file]").setInputFiles({ name: "c.jpg", mimeType: "image/jpeg", buffer: HEIC });
  await expect(page.getByRole("alert")).toContainText(/is a HEIC photo.*Export it as JPEG/);
  await submitText(page, "Am Hafen, abends");
  await expect(post).toContainText("edited");
  const [after] = await fetchPosts(page, did);
  expect(after).toMatchObject({ text: "Am Hafen, abends", language: "de", attachments: before?.attachments });
});

test("links, a full name and both directions read as they were typed", async ({ join }) => {
  const [page] = await Promise.all([join("Yael"), join("Tekla Sund")]);
  await findButton(page, "New post").click();
  await page.getByLabel("Post text").pressSequentially("Thanks @Tekla Su");
  await expect(page.getByRole("option", { name: "Tekla Sund" })).toBeVisible();
  await page.keyboard.type("nd for");
  await expect(page.getByRole("listbox")).toBeHidden();
  await page.keyboard.insertText(
    " example.com/ferry’s map and https://xn--e1afmkfd.xn--p1ai/%D0%BC%D0%B8%D1%80\n#שלום",
  );
  await page.keyboard.press("Control+Enter");
  const post = findPost(page, "Thanks");
  await expectVerified(post);
  const text = post.getByRole("paragraph");
  await expect(text.getByRole("link")).toHaveText(["@Tekla Sund", "example.com/ferry", "пример.рф/мир", "#שלום"]);
  const [whole, hebrew] = await Promise.all([text.boundingBox(), text.getByRole("link").last().boundingBox()]);
  expect(hebrew!.x + hebrew!.width).toBeCloseTo(whole!.x + whole!.width, 0);
});

// Videos and GIFs in posts.
import { readFileSync } from "node:fs";
import { truncate, writeFile } from "node:fs/promises";
import type { Locator, Page } from "@playwright/test";
import { ANIMATED, locateTagged, SUBTITLED, UNPLAYABLE } from "../support/media.ts";
import { expect, readDid, test } from "./fixtures.ts";
import { expectState, inspect, PHONE, registerAtCli, say } from "./support/chat.ts";
import { expectVerified, findButton, findPost, submitText } from "./support/social.ts";

async function readAttachments(page: Page, author: string): Promise<{ cid: string; mediaType: string }[]> {
  const feed = await page.request.get(`/v1/posts?feed=FEED_KIND_PROFILE&subject=${author}`);
  return (await feed.json()).posts[0].attachments;
}

async function expectToPlay(video: Locator): Promise<void> {
  await video.evaluate((element: HTMLVideoElement) => {
    element.muted = true;
    return element.play();
  });
  await expect(video).toHaveJSProperty("ended", true);
}

test("videos and a GIF get the command line's bytes, and a video loads only when it is played", async ({
  join,
  node,
}) => {
  const files = [ANIMATED, ...["webm", "mov"].map(locateTagged), SUBTITLED];
  async function postAtCli(): Promise<string> {
    const did = await registerAtCli(node, "filmer");
    await node.cli("post", "Filmed at the prompt", ...files.flatMap((file) => ["--attach", file]), "--key", "filmer");
    return did;
  }
  const [page, filmer] = await Promise.all([join("Vito Reel", PHONE), postAtCli()]);
  const requested: string[] = [];
  page.on("request", (request) => request.resourceType() === "media" && requested.push(request.url()));

  await findButton(page, "New post").click();
  await page.locator("input[type=file]").setInputFiles(files);
  await expect(page.getByLabel("Alt text")).toHaveCount(4);
  await expect(page.getByText("have been removed")).toBeVisible();
  await inspect(page, "composer");
  await submitText(page, "Filmed in the browser");
  const post = findPost(page, "Filmed in the browser");
  await expectVerified(post);
  const attachments = await readAttachments(page, await readDid(page));
  expect(attachments).toHaveLength(4);
  // The command line does not measure a WebM video.
  const expected = (await readAttachments(page, filmer)).map((file) =>
    file.mediaType === "video/webm" ? { ...file, width: 32, height: 32 } : file,
  );
  expect(attachments).toEqual(expected);

  await expect(post.locator("img")).toHaveJSProperty("naturalWidth", 32);
  const frames = await page.evaluate(async (url) => {
    const decoder = new ImageDecoder({ type: "image/gif", data: await (await fetch(url)).arrayBuffer() });
    await decoder.tracks.ready;
    return decoder.tracks.selectedTrack?.frameCount;
  }, `/v1/media/${attachments[0]?.cid}`);
  expect(frames).toBe(3);
  expect(requested.filter((url) => !url.startsWith("blob:"))).toEqual([]);
  for (const video of await post.locator("video[controls]").all()) await expectToPlay(video);
  expect(new Set(requested.filter((url) => !url.startsWith("blob:"))).size).toBe(3);
  await inspect(page, "post");
});

test("an unfit video is refused with its reason, and the draft stays @soak", async ({ join }) => {
  const page = await join("Wilma Cut");
  const picker = page.locator("input[type=file]");
  const mp4 = readFileSync(locateTagged("mp4"));
  const gif = readFileSync(locateTagged("gif"));
  const huge = test.info().outputPath("huge.mp4");
  await writeFile(huge, mp4);
  await truncate(huge, 200_000_001);
  await findButton(page, "New post").click();
  await page.getByLabel("Post text").fill("Still my draft");
  await picker.setInputFiles(locateTagged("mov"));
  for (const [file, problem] of [
    [huge, "is larger than 200 MB"],
    [{ name: "cut.mp4", mimeType: "video/mp4", buffer: mp4.subarray(0, -20) }, /cut\.mp4.* it is damaged/],
    [{ name: "cut.gif", mimeType: "image/gif", buffer: gif.subarray(0, -20) }, /cut\.gif.* is damaged/],
    [{ name: "clip.webm", mimeType: "video/webm", buffer: Buffer.from("1a45dfa3", "hex") }, "Convert it to MP4."],
    [UNPLAYABLE, "does not play in this browser"],
  ] as const) {
    await picker.setInputFiles(file);
    await expect(page.getByRole("alert")).toContainText(problem);
  }

  await page.reload();
  await findButton(page, "New post").click();
  await expect(page.getByLabel("Post text")).toHaveValue("Still my draft");
  await expect(page.getByLabel("Alt text")).toHaveCount(1);
  await page.route("**/CreateUploadSession", (route) => route.abort());
  await findButton(page, "Post").click();
  const post = findPost(page, "Still my draft");
  await expectToPlay(post.locator("video"));
  await page.unrouteAll();
  await expectVerified(post);
  await inspect(page, "post");
});

test("the chat removes the metadata of GIFs and videos, and asks before it sends a damaged one @soak", async ({
  join,
  node,
}) => {
  const [page, viewer] = await Promise.all([join("Vera Clip"), registerAtCli(node, "clip-viewer")]);
  const [mp4, gif] = [readFileSync(locateTagged("mp4")), readFileSync(ANIMATED)];
  const files = [
    { name: "clip.mp4", mimeType: "video/mp4", buffer: mp4 },
    // Under this type, the chat shows it as a file with a button to save it.
    { name: "loop.bin", mimeType: "application/octet-stream", buffer: gif },
    { name: "cut.mp4", mimeType: "video/mp4", buffer: mp4.subarray(0, -20) },
  ];
  await page.goto(`/chat/${viewer}`);
  await page.getByRole("main").locator("input[type=file]").setInputFiles(files);
  await say(page, "Three files");
  const question = page.getByRole("alertdialog", { name: "Send it with its metadata?" });
  await expect(question).toContainText(/cut\.mp4.* it is damaged/);
  await findButton(question, "Cancel").click();
  await expect(page.getByRole("button", { name: /^Remove / })).toHaveCount(3);
  await say(page, "Three files");
  await findButton(question, "Send unchanged").click();
  await expectState(page, "Three files", "Sent");
  for (const { name, buffer } of files) {
    const save = page.getByRole("button", { name: new RegExp(`^Save .?${name}`) });
    const [download] = await Promise.all([page.waitForEvent("download"), save.click()]);
    const sent = readFileSync(await download.path());
    expect(buffer.includes("Ida Example")).toBe(true);
    expect(name === "cut.mp4" ? sent.equals(buffer) : !sent.includes("Ida Example"), name).toBe(true);
  }
});

import { readFileSync } from "node:fs";
import type { Locator, Page } from "@playwright/test";
import { HUGE } from "../support/media.ts";
import { expect, readDid, test } from "./fixtures.ts";
import { registerAtCli } from "./support/chat.ts";
import { chooseOption, expectVerified, findButton, findPost, openView, submitText } from "./support/social.ts";

/** 120 × 80 pixels, red on the left. Its EXIF has a camera, a GPS position and a quarter turn clockwise. */
const PHOTO = {
  name: "photo.jpg",
  mimeType: "image/jpeg",
  buffer: readFileSync(new URL("support/gps-photo.jpg", import.meta.url)),
};

async function expectStrippedAndUpright(page: Page, url: string): Promise<void> {
  const stored = await (await page.request.get(url)).body();
  for (const metadata of ["Exif", "ExampleCam", "WGS-84"]) {
    expect(PHOTO.buffer.includes(metadata)).toBe(true);
    expect(stored.includes(metadata)).toBe(false);
  }
  const decoded = await page.evaluate(async (address) => {
    const bitmap = await createImageBitmap(await (await fetch(address)).blob());
    const context = new OffscreenCanvas(bitmap.width, bitmap.height).getContext("2d");
    context?.drawImage(bitmap, 0, 0);
    const [red = 0] = context?.getImageData(75, 5, 1, 1).data ?? [];
    return { width: bitmap.width, height: bitmap.height, isRedOnTop: red > 200 };
  }, url);
  expect(decoded).toEqual({ width: 80, height: 120, isRedOnTop: true });
}

/** Pastes or drops one picture for each color. */
async function transferPictures(
  page: Page,
  how: "paste" | "drop",
  colors: string[],
  size = { width: 8, height: 8 },
): Promise<void> {
  await page.getByLabel("Post text").evaluate(
    async (target, { how, colors, size }) => {
      const data = new DataTransfer();
      for (const color of colors) {
        const context = new OffscreenCanvas(size.width, size.height).getContext("2d")!;
        context.fillStyle = color;
        context.fillRect(0, 0, size.width, size.height);
        data.items.add(new File([await context.canvas.convertToBlob()], `${color}.png`, { type: "image/png" }));
      }
      const options = { bubbles: true, clipboardData: data, dataTransfer: data };
      target.dispatchEvent(how === "paste" ? new ClipboardEvent(how, options) : new DragEvent(how, options));
    },
    { how, colors, size },
  );
}

test("photos are stored upright and without their GPS position", async ({ join, node }) => {
  const page = await join("Pilar");
  const picker = page.locator("input[type=file]");
  await findButton(page, "New post").click();
  await picker.setInputFiles([{ ...PHOTO, name: "broken.jpg", buffer: PHOTO.buffer.subarray(0, 300) }, PHOTO]);
  await expect(page.getByRole("alert")).toContainText(/broken\.jpg.* is damaged/);
  await page.getByLabel("Alt text").fill("Red above blue");
  await page.reload();
  await findButton(page, "New post").click();
  await transferPictures(page, "paste", ["green"]);
  await expect(page.getByLabel("Alt text")).toHaveCount(2);
  await transferPictures(page, "drop", ["gold", "navy", "pink"]);
  await expect(page.getByRole("alert")).toHaveText("A post can have at most 4 pictures and videos.");

  const release = Promise.withResolvers<void>();
  await page.route("**/CompleteUpload", (route) => release.promise.then(() => route.continue()));
  await submitText(page, "From the tower");
  await expect(page.getByRole("progressbar")).toHaveAttribute("aria-valuenow", "25");
  release.resolve();
  const post = findPost(page, "From the tower");
  await expectVerified(post);
  const feed = await page.request.get(`/v1/posts?feed=FEED_KIND_PROFILE&subject=${await readDid(page)}`);
  const { posts } = (await feed.json()) as { posts: { attachments: { cid: string }[] }[] };
  await expectStrippedAndUpright(page, `/v1/files/${posts[0]?.attachments[0]?.cid}`);

  await test.step("an edit keeps the pictures that it does not remove", async () => {
    await chooseOption(post, "Edit post");
    await findButton(page, "Remove picture 4").click();
    await findButton(page, "Save").click();
    await expect(post).toContainText("edited");
    await page.reload();
    await expectVerified(post);
    await expect(post.getByRole("img")).toHaveCount(3);
    await expect(post.getByAltText("Red above blue")).toHaveJSProperty("naturalHeight", 120);
  });

  await test.step("a profile picture is stripped too", async () => {
    await openView(page, "Profile");
    await findButton(page, "Edit profile").click();
    await picker.setInputFiles(PHOTO);
    await expect(page.getByAltText("Preview")).toBeVisible();
    await findButton(page, "Save").click();
    const avatar = page.getByRole("region", { name: "About" }).locator("img");
    await expect(avatar).toHaveJSProperty("naturalHeight", 120);
    const shown = JSON.parse(await node.cli("profile", "show", await readDid(page), "--json")) as { picture: string };
    await expectStrippedAndUpright(page, `/v1/files/${shown.picture}`);
  });

  await test.step("a picture has its description while its size is checked", async () => {
    await page.addInitScript(() => {
      const read = Blob.prototype.arrayBuffer;
      Blob.prototype.arrayBuffer = function () {
        if (this.type !== "image/jpeg") return read.call(this);
        document.body.dataset.checking = "yes";
        return new Promise(() => {});
      };
    });
    await page.goto("/");
    await expect(page.locator("body")).toHaveAttribute("data-checking");
    await expect(findButton(post, "Red above blue")).toBeVisible();
    await expect(post.getByAltText("Red above blue")).toHaveCount(0);
  });
});

test("a picture of too many pixels is never decoded: in a post, as an avatar, or in the composer", async ({
  join,
  node,
}) => {
  async function postAtCli(): Promise<void> {
    await registerAtCli(node, "painter");
    await node.cli("profile", "set", "Big Painter", "--picture", HUGE, "--key", "painter");
    await node.cli("post", "A very large canvas", "--attach", HUGE, "--key", "painter");
  }
  const [page] = await Promise.all([join("Petra Small"), postAtCli()]);
  await page.goto("/public");
  const post = findPost(page, "A very large canvas");
  await expect(post).toContainText("This picture cannot be shown here.");
  await expect(post.getByText("BP", { exact: true })).toBeVisible();
  await expect(post.locator("img")).toHaveCount(0);

  await findButton(page, "New post").click();
  await page.locator("input[type=file]").setInputFiles(HUGE);
  await expect(page.getByRole("alert")).toContainText("has more than 67 million pixels");
});

test("a portrait picture shows whole, and a long screenshot stays legible @soak", async ({ join }) => {
  const page = await join("Rasmus", { viewport: { width: 390, height: 780 } });

  async function postPicture(width: number, height: number): Promise<Locator> {
    await findButton(page, "New post").click();
    await transferPictures(page, "paste", ["teal"], { width, height });
    await page.getByLabel("Alt text").waitFor();
    await submitText(page, `Timetable of ${height}`);
    const post = findPost(page, `Timetable of ${height}`);
    await expectVerified(post);
    return post.getByRole("img");
  }

  const portrait = await postPicture(1_080, 1_920);
  await expect.poll(() => portrait.evaluate((image) => image.clientWidth / image.clientHeight)).toBeCloseTo(9 / 16, 1);

  const long = await postPicture(1_080, 12_000);
  await expect(long).toHaveJSProperty("naturalWidth", 1_024);
  await expect(page.getByText("Long picture")).toBeVisible();
  await long.click();
  const viewed = page.getByRole("dialog").getByRole("img");
  await expect.poll(() => viewed.evaluate((image) => image.clientHeight)).toBeGreaterThan(4_000);
});

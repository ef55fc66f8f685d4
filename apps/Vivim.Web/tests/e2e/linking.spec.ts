// A second device links by QR codes. ZBar, which shares no code with the app, stands in for a phone's camera app.
import { execFileSync, spawnSync } from "node:child_process";
import type { Locator, Page } from "@playwright/test";
import { createAccount, expect, expectAccessible, expectNoOverflow, readCopyable, readDid, test } from "./fixtures.ts";
import { findButton, openView } from "./support/social.ts";

const PHONE = { viewport: { width: 390, height: 780 }, isMobile: true, hasTouch: true, colorScheme: "dark" } as const;

test.skip(spawnSync("zbarimg", ["--version"]).status !== 0, "zbarimg is not installed");

const findCode = (page: Page): Locator => page.getByRole("img", { name: "QR code" });

async function scan(page: Page): Promise<string> {
  const path = test.info().outputPath("code.png");
  await findCode(page).screenshot({ path });
  return execFileSync("zbarimg", ["--quiet", "--raw", "--nodbus", path], { encoding: "utf8" }).trim();
}

/** Gives a page a camera that sees a picture, small and askew as in a hand. Returns whether the camera is on. */
async function holdUp(page: Page, picture: Buffer): Promise<() => Promise<boolean>> {
  const camera = await page.evaluateHandle(
    async (bytes) => {
      const bitmap = await createImageBitmap(new Blob([Uint8Array.from(bytes)]));
      const canvas = Object.assign(document.createElement("canvas"), { width: 640, height: 480 });
      const context = canvas.getContext("2d")!;
      context.rotate(0.15);
      setInterval(() => {
        context.fillStyle = "gray";
        context.fillRect(0, -200, 900, 900);
        context.drawImage(bitmap, 200, 40, 300, 290);
      }, 100);
      const stream = canvas.captureStream();
      navigator.mediaDevices.getUserMedia = async () => stream;
      return stream;
    },
    [...picture],
  );
  return () => camera.evaluate((stream) => stream.active);
}

async function approve(page: Page, newDevice: Page): Promise<void> {
  const check = await readCopyable(page, "Check");
  expect(check).toMatch(/^\d{5}( \d{5}){4}$/);
  expect(await readCopyable(newDevice, "Check")).toBe(check);
  await page.getByLabel("Device name").fill("phone");
  await findButton(page, "Approve").click();
  await expect(page.getByLabel("shows the same digits")).toBeFocused();
  await page.getByLabel("shows the same digits").check();
  await findButton(page, "Approve").click();
  await expect(newDevice).toHaveURL("/");
}

test("a phone links by the laptop's QR code, and the laptop's camera reads the phone's @soak", async ({
  join,
  openBrowser,
}) => {
  const [laptop, phone] = await Promise.all([join("Carla Nunes"), openBrowser(PHONE)]);
  await openView(laptop, "Settings");
  await findButton(laptop, "Approve a device").click();
  await phone.goto(await scan(laptop));
  await expect(phone.getByRole("main")).toContainText("Carla Nunes");
  await expectAccessible(phone);
  await expectNoOverflow(phone);

  const isFilming = await holdUp(laptop, await findCode(phone).screenshot());
  await findButton(laptop, "Scan its code").click();
  await approve(laptop, phone);
  expect(await readDid(phone)).toBe(await readDid(laptop));
  expect(await isFilming()).toBe(false);
});

test("a camera app's link opens the question only where the signing key is, and a recovery names the device @soak", async ({
  page,
  openBrowser,
}) => {
  const code = await createAccount(page, "Dario Conti");
  const [second, stranger] = [await openBrowser(), await openBrowser()];
  await second.goto(`/sign-in/approval#${await readDid(page)}`);
  const link = await scan(second);

  await stranger.goto(link);
  await expect(stranger.getByText("does not hold the account’s signing key")).toBeVisible();
  await createAccount(stranger, "Eli Stein");
  await stranger.goto(link);
  await expect(stranger.getByRole("alert")).toContainText("for another account");
  await findButton(stranger, "Scan its code").click();
  await expect(stranger.getByRole("alert").filter({ hasText: "camera" })).toBeVisible();
  await expectAccessible(stranger);

  await page.goto(link);
  await expect(page.getByRole("group", { name: "Check" })).toBeVisible();
  await expectAccessible(page);
  await findButton(page, "Cancel").click();
  await page.goto("/outbox");
  await expect(page.getByText("Everything is sent")).toBeVisible();
  await page.goto(link);
  await approve(page, second);

  const found = await openBrowser();
  await found.goto("/sign-in/recovery");
  await found.getByLabel("Recovery code").fill(code);
  await findButton(found, "Recover account").click();
  await expect(found.getByRole("alertdialog")).toContainText("Approved devices and AI clients: 1");
  await findButton(found, "Sign them out").click();
  await expect(found).toHaveURL("/");
});

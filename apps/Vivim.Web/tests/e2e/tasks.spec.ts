// Labels, the kinds of notification, and tokens.
import { expect, readDid, test } from "./fixtures.ts";
import { addDevice, inspect, PHONE, registerAtCli } from "./support/chat.ts";
import { findFigure, VALIDATOR_KEY } from "./support/govern.ts";
import { findButton, findRow, openView, publish, submitText } from "./support/social.ts";

test("a person sees their labels, appeals one, and chooses what is listed @soak", async ({ join, node }) => {
  const [page] = await Promise.all([join("Lena Marsh", PHONE), registerAtCli(node, "labeler")]);
  const labeler = (...args: string[]) => node.cli(...args, "--key", "labeler");
  const did = await readDid(page);
  const post = await publish(page, "Honest plums for sale");
  const id = (await post.getByRole("link", { name: "Open thread" }).getAttribute("href"))!.slice("/post/".length);
  await labeler("label", id, "spam", "--reason", "It sells fruit");
  await labeler("label", did, "bot", "--reason", "Too polite");
  await labeler("follow", did);

  await openView(page, "Notifications");
  await expect(findRow(page, "followed you")).toBeVisible();
  await page.getByRole("link", { name: "See why, or appeal" }).click();
  await expect(findRow(page, "Your profile is labeled bot")).toContainText("Too polite");
  const row = findRow(page, "Your post is labeled spam");
  await expect(row).toContainText(/Honest plums for sale.*It sells fruit/s);
  await findButton(row, "Appeal").click();
  await page.getByLabel("Reason").fill("ü".repeat(101));
  await findButton(page, "Send appeal").click();
  await expect(page.getByRole("alert")).toHaveText("The reason is 2 bytes too long.");
  await page.getByLabel("Reason").fill("They are\nmy own plums");
  await findButton(page, "Send appeal").click();
  await expect(row).toContainText(/You have appealed.*They are my own plums/s);
  await inspect(page, "labels");

  await page.goto("/settings");
  const saved = page.waitForResponse("**/SetPreference");
  await page.getByLabel("New followers").uncheck();
  await saved;
  await inspect(page, "settings");
  await openView(page, "Notifications");
  await expect(page.getByText("No notifications yet")).toBeVisible();
});

test("the author reads a post that a label hides @soak", async ({ join, node }) => {
  const page = await join("Milo Grant");
  const agents = (...args: string[]) => node.cli("agents", ...args, "--key", "data/keys/operator.key");
  await agents("start", "moderation");
  await findButton(page, "New post").click();
  await submitText(page, `buy now buy now ${"https://shop.example ".repeat(9)}`);
  const awaiting = "DECISION_STATE_AWAITING_APPROVAL";
  await expect.poll(() => agents("log", "moderation", "--json")).toContain(awaiting);
  const log: { entries: { decision?: { id: string; state: string } }[] } = JSON.parse(
    await agents("log", "moderation", "--json"),
  );
  const proposal = log.entries.find(({ decision }) => decision?.state === awaiting);
  await agents("approve", `${proposal?.decision?.id}`);
  await expect(async () => {
    await page.goto("/notifications/labels");
    await expect(findRow(page, "labeled spam")).toContainText("buy now buy now", { timeout: 3_000 });
  }).toPass({ timeout: 60_000 });
  await inspect(page, "hidden");
  await agents("stop", "moderation");
});

test("tokens go to a person once, also if the node's answer is lost @soak", async ({ join, node, openBrowser }) => {
  const [page, recipient] = await Promise.all([join("Tilda Pay", PHONE), join("Ugo Paid")]);
  await node.cli("wallet", "send", await readDid(page), "10", ...VALIDATOR_KEY);
  await page.goto("/settings");
  await findButton(page, "Send tokens").click();
  await page.getByLabel("Recipient’s name or DID").fill("Ugo Pa");
  await page.getByRole("button", { name: "Ugo Paid" }).click();
  await page.getByLabel("Amount in VIV").fill("11");
  await findButton(page, "Continue").click();
  await expect(page.getByRole("alert")).toHaveText("You have only 10 VIV for this.");
  await inspect(page, "transfer");
  await page.getByLabel("Amount in VIV").fill("2.5");
  await findButton(page, "Continue").click();
  await expect(page.getByRole("group", { name: "Recipient" })).toContainText(await readDid(recipient));
  await expect(findFigure(page, "Your balance afterwards")).toHaveText("7.5 VIV");
  await inspect(page, "confirmation");
  await page.route("**/vivim.v1.Chain/Submit", (route) => route.fetch().then(() => route.abort()), { times: 2 });
  await findButton(page, "Send 2.5 VIV").click();
  await expect(page.getByRole("dialog")).toBeHidden();
  await expect(page.getByRole("region", { name: "Tokens" })).toContainText("7.5 VIV");
  await recipient.goto("/settings");
  await expect(recipient.getByRole("region", { name: "Tokens" })).toContainText("2.5 VIV");

  await test.step("a did:key takes tokens too", async () => {
    const key = /did:key:\w+/.exec(await node.cli("key", "new", "purse"))![0];
    await findButton(page, "Send tokens").click();
    await page.getByLabel("Recipient’s name or DID").fill(key);
    await page.getByRole("button", { name: key }).click();
    await page.getByLabel("Amount in VIV").fill("1");
    await findButton(page, "Continue").click();
    await findButton(page, "Send 1 VIV").click();
    await expect(page.getByRole("region", { name: "Tokens" })).toContainText("6.5 VIV");
  });

  await test.step("a linked device says that it cannot", async () => {
    const linked = await openBrowser();
    await addDevice(recipient, linked);
    await linked.goto(`/profile/${await readDid(page)}`);
    await findButton(linked, "Profile options").click();
    await linked.getByRole("menuitem", { name: "Send tokens" }).click();
    await expect(linked.getByRole("dialog")).toContainText("Only your signing key can send tokens");
  });
});

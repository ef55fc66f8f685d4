import type { Locator, Page } from "@playwright/test";
import { keyOf } from "../../src/protocol/did.ts";
import { expect, expectAccessible, expectNoOverflow, readCopyable, test } from "./fixtures.ts";
import { openAppView } from "./support/app-view.ts";
import { McpClient } from "./support/mcp.ts";
import type { TestNode } from "./support/node.ts";
import { expectVerified, findButton, findPost, openView } from "./support/social.ts";

const MARKUP = `<img src="x" onerror="document.body.remove()"> <b>Hello</b>`;

/** Registers a person whose signing key is at the command line, and returns the DID. */
async function register(node: TestNode, key: string, ...profile: string[]): Promise<string> {
  await node.cli("key", "new", key);
  const { did } = JSON.parse(await node.cli("id", "register", "--key", key, "--json"));
  await node.cli("profile", "set", ...profile, "--key", key);
  return did;
}

/** Makes the browser a device of that person. */
async function signIn(page: Page, node: TestNode, name: string, key: string): Promise<void> {
  await page.goto("/sign-in/approval");
  await page.getByLabel("Your name or DID").fill(name);
  await page.getByRole("button", { name }).click();
  await page.getByText("Approve from the command line").click();
  const command = await readCopyable(page, "Command");
  await node.cli(...command.split(" ").slice(1), "--key", key);
  await expect(page).toHaveURL("/");
}

function findItems(page: Page, list: string): Locator {
  return page.getByRole("list", { name: list, exact: true }).getByRole("listitem");
}

test("a person approves one post of an AI client, denies another, and revokes its grant", async ({ page, node }) => {
  const did = await register(node, "alice", "Alice");
  await signIn(page, node, "Alice", "alice");
  await openView(page, "Settings");
  const command = await readCopyable(page, "Grant command");
  const client = await McpClient.grant(node, ...command.split(" ").slice(3), "--key", "alice");
  await client.callTool("create_post", { text: MARKUP });
  await client.callTool("create_post", { text: "Pay \u202eevE" });

  await page.reload();
  await expect(findItems(page, "Grants")).toContainText(/laptop active.*create_post.*Advisory/);
  const wanted = findItems(page, "Open requests").filter({ hasText: MARKUP });
  const unwanted = findItems(page, "Open requests").filter({ hasText: "Pay U+202EevE" });
  await expect(wanted).toContainText(/laptop: create_post.*awaiting approval/);
  await expectAccessible(page);
  await findButton(unwanted, "Deny").click();
  await findButton(wanted, "Approve").click();
  const dialog = page.getByRole("alertdialog");
  await expect(dialog).toContainText(MARKUP);
  await findButton(dialog, "Approve").click();
  await expect(findItems(page, "Recent requests")).toContainText(["denied", "done"]);

  await page.goto(`/profile/${did}`);
  await expect(findPost(page, MARKUP)).toContainText(/Alice \w+, through laptop/);
  await expectVerified(findPost(page, MARKUP));
  await expect(page.getByRole("article")).toHaveCount(1);

  await openView(page, "Settings");
  await page.setViewportSize({ width: 390, height: 844 });
  await expectNoOverflow(page);
  await findButton(page, "Revoke the grant laptop").click();
  await findButton(dialog, "Revoke").click();
  await expect(dialog).toBeHidden();
  await expect(findItems(page, "Grants")).toContainText(/laptop revoked.*remove it with your signing key/);
  expect((await client.send("tools/list")).status).toBe(401);
});

test("a host of MCP Apps shows a thread and a profile, and their HTML stays text", async ({ page, node }) => {
  const did = await register(node, "bruno", "<i>Bruno</i>", "--about", MARKUP);
  const terms = ["--name", "desk", "--tool", "create_post", "--level", "autonomous"];
  const client = await McpClient.grant(node, ...terms, "--key", "bruno");
  const { content } = await client.callTool("create_post", { text: MARKUP });
  const id = /[0-9a-f]{64}/.exec(JSON.stringify(content))?.[0];

  const resource = await client.readResource("ui://vivim/post");
  expect(resource.mimeType).toBe("text/html;profile=mcp-app");
  const thread = await openAppView(page, resource.text);
  await thread.show(await client.callTool("read_thread", { post: id }));
  const post = thread.frame.getByRole("article");
  await expect(post).toContainText(MARKUP);
  await expect(post).toContainText(/<i>Bruno<\/i>\w+,\s*through desk/);
  await expect(post.getByTitle(did)).toBeVisible();
  await expect(post.locator("img, b, i")).toHaveCount(0);
  await expect(post).toBeInViewport({ ratio: 1 });

  await thread.bridge.evaluate((bridge) => bridge.setHostContext({ theme: "dark" }));
  await expect(thread.frame.locator("html")).toHaveCSS("color-scheme", "dark");
  const failure = await client.callTool("read_thread", { post: "nonsense" });
  await thread.show(failure);
  await expect(thread.frame.getByRole("alert")).toHaveText(failure.content.map(({ text }) => text));
  expect(await thread.bridge.evaluate((bridge) => bridge.request({ method: "ping" }))).toEqual({});
  expect(await thread.bridge.evaluate((bridge) => bridge.teardownResource({}))).toEqual({});

  const profile = await openAppView(page, (await client.readResource("ui://vivim/profile")).text);
  await profile.show(await client.callTool("read_profile"));
  await expect(profile.frame.getByRole("heading")).toHaveText("<i>Bruno</i>");
  await expect(profile.frame.getByRole("article")).toContainText(`${did}${MARKUP}0 followers`);
});

test("the signing key's browser runs a scheduled act early, and revoking removes the device @soak", async ({
  join,
  node,
}) => {
  // The CLI cannot reach a key in a browser, so this makes the grant with the page's token and adds its key by hand.
  const page = await join("Carla");
  const [listing] = await Promise.all([page.waitForRequest("**/ListGrants"), openView(page, "Settings")]);
  const created = await fetch(`${node.url}/v1/grants`, {
    method: "POST",
    headers: { authorization: listing.headers().authorization ?? "", "content-type": "application/json" },
    body: JSON.stringify({ name: "desk", tools: ["create_post"], level: "AUTONOMY_LEVEL_ASSISTED" }),
  });
  const { grant, token, consent } = await created.json();
  await expect(findItems(page, "Grants")).toContainText("desk no device");
  const request = Buffer.concat([keyOf(grant.device), Buffer.from(consent, "base64")]).toString("base64url");
  await findButton(page, "Approve a device").click();
  await page.getByLabel("Device request").fill(`device:${request}`);
  await page.getByLabel("Device name").fill("desk");
  await findButton(page.getByRole("dialog"), "Approve").click();
  await expect(findItems(page, "Grants")).toContainText("desk active");

  const client = new McpClient(node, token);
  await client.callTool("create_post", { text: "Sooner than planned" });
  await expect(findItems(page, "Open requests")).toContainText("scheduled");
  await findButton(findItems(page, "Open requests"), "Approve").click();
  await findButton(page.getByRole("alertdialog"), "Approve").click();
  await expect(findItems(page, "Recent requests")).toContainText("done");

  await findButton(page, "Revoke the grant desk").click();
  await findButton(page.getByRole("alertdialog"), "Revoke").click();
  await expect(page.getByText("You have no grant.")).toBeVisible();
  await expect(findItems(page, "Devices")).toHaveCount(0);
  expect((await client.send("tools/list")).status).toBe(401);
});

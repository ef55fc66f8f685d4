// One format of export for the command line and the app.
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { strFromU8, unzipSync } from "fflate";
import { expect, expectAccessible, test } from "./fixtures.ts";
import { findMessage, openChat, recover, registerAtCli } from "./support/chat.ts";
import { downloadExport, moveHere } from "./support/moving.ts";
import { openView } from "./support/social.ts";

const PHOTO = join(import.meta.dirname, "support/gps-photo.jpg");
const PEERS = `peers.listen = "/ip4/127.0.0.1/tcp/0", peers.discovery.mdns = false`;
const MARKUP = "<img src=//example.org/a.png><script>document.title = 'run'</script>";

test.use({ nodeSettings: PEERS });

test("an export of the command line can be read, moves into the app, and comes back @soak", async ({
  page,
  node,
  browser,
}) => {
  await using old = await node.createPeer(PEERS);
  await old.start();
  const folder = join(old.folder, "export");
  const asEve = (...args: string[]) => old.cli(...args, "--key", "eve", "--json");
  const code = await test.step("the export at the old operator", async () => {
    const [finn] = await Promise.all([registerAtCli(node, "finn"), old.cli("key", "new", "eve")]);
    const { recoveryCode } = JSON.parse(await asEve("id", "register"));
    await Promise.all([asEve("follow", finn), asEve("mute-word", "gossip"), asEve("list", "add", "shop", "milk")]);
    await asEve("post", MARKUP, "--attach", PHOTO, "--alt", "Red above blue");
    await asEve("circle", "create", "Choir");
    await asEve("message", "circle:Choir", "Secret song", "--attach", PHOTO);
    await asEve("account", "export", folder, "--private");
    await old.stop();
    return recoveryCode as string;
  });

  await test.step("a browser shows it without VIVIM", async () => {
    await using reader = await browser.newPage({ offline: true });
    await reader.goto(pathToFileURL(join(folder, "index.html")).href);
    await expect(reader.getByRole("article")).toContainText(MARKUP);
    await expect(reader.getByAltText("Red above blue")).not.toHaveJSProperty("naturalWidth", 0);
    await reader.getByRole("link", { name: "Circle Choir" }).click();
    await expect(reader.getByRole("article").last()).toContainText("Secret song");
    await expect(reader.locator("img")).not.toHaveJSProperty("naturalWidth", 0);
  });

  await test.step("the app imports the folder, and lists a file that it lacks", async () => {
    const manifest = JSON.parse(readFileSync(join(folder, "account.json"), "utf8"));
    const [{ cid }] = JSON.parse(readFileSync(join(folder, "posts.json"), "utf8"))[0].files;
    const picture = readFileSync(join(folder, "files", cid));
    rmSync(join(folder, "files", cid));
    await recover(page, code);
    await openView(page, "Settings");
    await page.getByLabel("Or its folder").setInputFiles(folder);
    await page.getByLabel("Recovery code").fill(code);
    await moveHere(page);
    await expect(page.getByRole("list", { name: "Missing files" })).toContainText(cid);

    writeFileSync(join(folder, "files", cid), picture);
    await page.getByLabel("Or its folder").setInputFiles(folder);
    await moveHere(page);
    await expect(page.getByRole("region", { name: "Move" })).toContainText(`keeps ${manifest.files.length} texts`);
    await expectAccessible(page);
    await openView(page, "Chat");
    await openChat(page, "Choir");
    await expect(findMessage(page, "Secret song").locator("img[src^=blob]")).toBeVisible();
  });

  await test.step("the app writes the same export, and the command line imports it", async () => {
    const zip = await downloadExport(page, { withPrivate: true });
    const files = unzipSync(zip);
    const paths = readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join("vivim-account", entry.parentPath.slice(folder.length), entry.name));
    expect(Object.keys(files).sort()).toEqual(paths.sort());
    for (const name of ["posts.json", "people.json", "messages.json", "notes.json"]) {
      const theirs = JSON.parse(readFileSync(join(folder, name), "utf8"));
      expect(JSON.parse(strFromU8(files[`vivim-account/${name}`]!)), name).toEqual(theirs);
    }

    writeFileSync(join(node.folder, "eve.zip"), zip);
    writeFileSync(join(node.folder, "code"), code, { mode: 0o600 });
    await node.cli("id", "recover", "eve", "--recovery", "code");
    const imported = await node.cli("account", "import", "eve.zip", "--recovery", "code", "--key", "eve", "--json");
    expect(JSON.parse(imported)).toMatchObject({ posts: 1, messages: 1, preferences: 1, missing: [], lacks: [] });
  });
});

// An operator that takes people by invitation.
import { createAccount, expect, expectAccessible, readDid, test } from "./fixtures.ts";
import { recover } from "./support/chat.ts";
import { publish } from "./support/social.ts";

const OPERATOR = ["--key", "data/keys/operator.key", "--json"];

test.use({
  nodeSettings: `residents.policy = invitation
    operator { name = "Tea House", contact = "op@example.org", rules = """Be <b>kind</b>.\nNo spam.""" }`,
});

test(
  "a newcomer needs a link, and stays a resident after a recovery",
  { tag: "@soak" },
  async ({ page, node, openBrowser }) => {
    await page.goto("/join");
    await expect(page.getByText("only for invited people")).toBeVisible();
    await expect(page.getByLabel("Rules")).toHaveText("Be <b>kind</b>. No spam.");
    await expect(page.getByLabel("Your name")).toBeHidden();
    await expectAccessible(page);

    const { link } = JSON.parse(await node.cli("resident", "invite", ...OPERATOR));
    await page.goto(link);
    await expect(page.getByLabel("Your name")).toBeVisible();
    await expect(page.getByText("Contact: op@example.org")).toBeVisible();
    const code = await createAccount(page, "Ines");

    const other = await openBrowser();
    await other.goto(link);
    await expect(other.getByText("this invitation is used up")).toBeVisible();
    await recover(other, code);
    await publish(other, "Still at home");

    await node.cli("resident", "remove", await readDid(other), "--reason", "too much tea", ...OPERATOR);
    await other.goto("/settings");
    await expect(other.getByText("has removed you: too much tea")).toBeVisible();
  },
);

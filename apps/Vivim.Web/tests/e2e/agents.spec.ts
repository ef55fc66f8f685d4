import { expect, expectAccessible, expectNoOverflow, readCopyable, test } from "./fixtures.ts";
import { confirmWithReason } from "./support/moderation.ts";
import { findPanel } from "./support/operate.ts";

// Supervision leaves these two workers failed for the whole test, and an advisory agent asks before it restarts them.
test.use({
  nodeSettings: `
    workers.gc.retry { first-pause = 600s, longest-pause = 600s }
    workers.datasync.retry { first-pause = 600s, longest-pause = 600s }
    network-health.grace-period = 500ms
    agents.network-health { level = advisory, interval = 1s }`,
});

test("an overseer approves one call, denies another, stops all agents and resumes @soak", async ({ page, node }) => {
  const findItem = (panel: string, hasText: string) =>
    page.getByRole("region", { name: panel, exact: true }).getByRole("listitem").filter({ hasText });
  await page.goto("/operate/agents");
  const admit = (await readCopyable(page, "Command")).split(" ").slice(1);
  await node.cli(...admit);
  await node.cli("workers", "crash", "gc-local");
  await node.cli("workers", "crash", "datasync-local");

  const agent = findItem("Agents", "network-health");
  const proposal = findItem("Open decisions", 'restart_worker {"worker":"gc-local"}');
  await expect(agent).toContainText("problem: worker gc-local has failed");
  await expect(proposal).toContainText("awaiting approval");
  await expect(page.getByRole("main").getByRole("button")).toHaveCount(0);

  const incident = findItem("Open incidents", "worker gc-local has failed");
  await page.getByRole("link", { name: "Overview" }).click();
  await expect(incident).toBeVisible();
  await page.getByRole("link", { name: "what to do" }).click();
  await expect(incident.getByRole("group", { name: "Evidence" })).toContainText("gc-local on local is failed");
  await expect(incident.getByRole("group", { name: "What to do" })).toContainText("vivim workers");
  await expect(incident).toContainText(/awaiting approval.*restart_worker/);
  await incident.getByRole("link", { name: "Decision" }).click();

  await node.cli(...admit, "--oversee-agents");
  await findItem("Open decisions", "datasync-local").getByRole("button", { name: "Deny" }).click();
  await expect(findItem("Recent decisions", "datasync-local")).toContainText("denied");
  await expectAccessible(page);
  await proposal.getByRole("button", { name: "Approve" }).click();
  await page.getByRole("alertdialog").getByRole("button", { name: "Approve" }).click();
  await expect(findItem("Recent decisions", "gc-local").getByText("done", { exact: true })).toBeVisible();
  await expect(agent).not.toContainText("gc-local");
  await findItem("Recent decisions", "gc-local").getByRole("button", { name: "Override" }).click();
  await confirmWithReason(page, "Mark as wrong", "It was meant to stay down");
  await expect(findItem("Recent decisions", "gc-local")).toContainText("Marked as wrong");

  await page.getByLabel("Also stop programs").check();
  await page.getByRole("button", { name: "Stop all agents" }).click();
  await expect(page.getByText("OpenAI routes are stopped too")).toBeVisible();
  await expect(page.getByText("All agents are stopped")).toBeVisible();
  await expect(agent).toContainText("paused");
  expect(await node.cli("agents", "list")).toContain("EMERGENCY STOP");
  await page.setViewportSize({ width: 390, height: 844 });
  await expectNoOverflow(page);
  await page.getByRole("link", { name: "Incidents" }).click();
  await expect(page.getByText("incidents may be missing")).toBeVisible();
  await page.goBack();
  await page.getByRole("button", { name: "Resume" }).click();
  await page.getByRole("alertdialog").getByRole("button", { name: "Resume" }).click();
  await expect(agent.getByText("running", { exact: true })).toBeVisible();
  await page.getByRole("link", { name: "Incidents" }).click();
  await expect(findItem("All incidents", "worker gc-local has failed")).toContainText(/ended.*restart_worker/);
});

test("a wave shows its posts as text and can be overridden, and an agent's post has its mark @soak", async ({
  page,
  node,
}) => {
  await page.goto("/operate/agents");
  await node.cli(...(await readCopyable(page, "Command")).split(" ").slice(1), "--moderate");
  await node.cli("agents", "start", "moderation");
  await node.cli("key", "new", "spammer");
  await node.cli("id", "register", "--key", "spammer");
  for (const number of [1, 2]) {
    await node.cli(
      "post",
      `<b>${number}</b> Check out my channel and subscribe, I subscribe back!`,
      "--key",
      "spammer",
    );
  }

  const proposal = page
    .getByRole("region", { name: "Open decisions" })
    .getByRole("listitem")
    .filter({ hasText: "label_post" });
  await expect(proposal).toContainText(/<b>1<\/b> Check out.*also 1 of 1.*<b>2<\/b> Check out/);
  await expectAccessible(page);

  const recent = findPanel(page, "Recent decisions");
  await expect(recent).not.toContainText("belongs to the wave");
  await recent.getByLabel("Also show “no action”").check();
  await expect(recent).toContainText("belongs to the wave");

  await page.getByRole("link", { name: "Moderation" }).click();
  await findPanel(page, "Queue").getByRole("button", { name: "Approve" }).click();
  await page.getByRole("alertdialog").getByRole("button", { name: "Approve" }).click();
  await recent.getByRole("button", { name: "Override" }).click();
  await confirmWithReason(page, "Undo", "Only a musician");
  await expect(recent.getByRole("listitem").filter({ hasText: "unlabel_post" })).toContainText("done");
  await expect(recent).toContainText("overridden");
  await expectAccessible(page);

  const instructions = 'create_post {"text":"The library opens at nine."}';
  await node.cli(
    "agents",
    "define",
    "herald",
    "--tools",
    "create_post",
    "--level",
    "autonomous",
    "--instructions",
    instructions,
  );
  await node.cli("agents", "start", "herald");
  await expect(async () => {
    await page.goto("/");
    await expect(page.getByRole("article").filter({ hasText: "opens at nine" })).toContainText("herald AI", {
      timeout: 3_000,
    });
  }).toPass({ timeout: 60_000 });
});

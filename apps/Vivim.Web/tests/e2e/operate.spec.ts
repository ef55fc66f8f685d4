import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import type { Locator, Page } from "@playwright/test";
import {
  DecisionState,
  ListIncidentsRequestSchema,
  ListIncidentsResponseSchema,
} from "@vivim/client/protos/agents_pb.js";
import {
  expect,
  expectAccessible,
  expectNonExtractable,
  expectNoOverflow,
  readCopyable,
  readStored,
  test,
} from "./fixtures.ts";
import { decode, encode } from "./support/grpc-web.ts";
import { admit, findPanel } from "./support/operate.ts";

// Settings of its own give this file a node of its own. The tree would show the kills of other files' tests as crashes.
test.use({ nodeSettings: "# operate" });

function findInTree(page: Page, worker: string): Locator {
  return page.getByRole("listitem", { name: `local/system/sharding/workers/${worker}/${worker}`, exact: true });
}

test("a read-only admission opens the dashboard without restarts, until it is revoked @soak", async ({
  page,
  node,
}) => {
  await page.goto("/operate");
  await expect(page.getByRole("heading", { name: "Admit this browser" })).toBeVisible();
  await expectAccessible(page);
  await expectNonExtractable(await readStored(page, "vivim-operator", "keys"));
  const code = await admit(page, node, "--read-only");

  await expect(findPanel(page, "Nodes").getByRole("row", { name: "local up" })).toBeVisible();
  await expect(findPanel(page, "Validators").getByRole("row", { name: "local proposes next" })).toBeVisible();
  await expect(findPanel(page, "Peers")).toContainText("transport is off");
  await expect(page.getByText(/^Risk: /)).toContainText(["backup code", "own disk", "100% of the power"]);
  await expect(page.getByRole("img", { name: /^Transactions in the blocks \d+ to \d+/ })).toBeVisible();
  await expectAccessible(page);
  await page.setViewportSize({ width: 390, height: 844 });
  await expectNoOverflow(page);

  await page.getByRole("link", { name: "Workers" }).click();
  await expect(page.getByRole("row", { name: "gc-local" })).toBeVisible();
  await expect(page.getByText("Read-only")).toBeVisible();
  await expect(page.getByRole("button", { name: "Restart" })).toHaveCount(0);
  await expectNoOverflow(page);

  await node.cli("operator", "revoke", code);
  await expect(page.getByText("has expired or was revoked")).toBeVisible();
  await expect(page.getByRole("table")).toHaveCount(0);
});

test("the storage page shows each part with its size and its bound", async ({ page, node }) => {
  await page.goto("/operate/storage");
  await admit(page, node, "--read-only");

  const disks = findPanel(page, "Disks");
  await expect(disks).toContainText(/[\d.]+ [MG]iB of [\d.]+ [MG]iB are free/);
  await expect(disks.getByRole("row", { name: /^blocks [\d.]+ [KM]iB .*ledger.keep-blocks is 0/ })).toBeVisible();
  await expect(disks.getByRole("row", { name: /^messages .*64.0 GiB.* messages.total-bytes/ })).toBeVisible();
  await expectAccessible(page);
  await page.setViewportSize({ width: 390, height: 844 });
  await expectNoOverflow(page);
});

test("incidents come in pages, and their texts stay plain", async ({ page, node }) => {
  // A real node would need a model and several operators for an incident with every part.
  const quoted = "<b>See</b> https://evil.example/\u202e" + "x".repeat(80);
  const draft = "vivim validators propose --validator did:key:z6Mk --power 0";
  const call = { tool: "tune_worker", arguments: JSON.stringify({ worker: quoted }) };
  const full = {
    id: 12n,
    summary: quoted,
    evidence: [quoted],
    acts: [{ decision: 7n, call, state: DecisionState.FAILED, note: quoted, undoneBy: 9n }],
    advice: quoted,
    draft,
    analysis: { cause: quoted, evidence: [quoted], advice: quoted },
    resolvedMs: 0n,
  };
  const ended = Array.from({ length: 11 }, (_, index) => ({ ...full, id: BigInt(11 - index), resolvedMs: 1n }));
  await page.route("**/vivim.v1.Agents/ListIncidents", (route) => {
    const { open, before, limit } = decode(ListIncidentsRequestSchema, route.request().postDataBuffer()!);
    const incidents = (open ? [full] : [full, ...ended]).filter(({ id }) => !before || id < before).slice(0, limit);
    return route.fulfill(encode(ListIncidentsResponseSchema, { incidents }));
  });
  await page.setViewportSize({ width: 390, height: 844 });
  await page.goto("/operate");
  await admit(page, node, "--read-only");
  await expect(findPanel(page, "Open incidents")).toContainText("<b>See</b>");
  await expectNoOverflow(page);

  await page.getByRole("link", { name: "See what to do" }).click();
  const incident = page.getByRole("listitem", { name: "Incident 12" });
  await expect(incident.getByRole("listitem", { name: "Decision 7" })).toContainText("rolled back by decision 9");
  await expect(incident.getByRole("group", { name: "A model’s analysis" })).toContainText(/unchecked.*<b>See<\/b>/);
  await expect(incident).not.toContainText("\u202e");
  await expect(incident.getByRole("link")).toHaveCount(0);
  expect(await readCopyable(page, "Command that signs the proposal")).toBe(draft);
  await expectAccessible(page);
  await expectNoOverflow(page);

  const incidents = page.getByRole("listitem", { name: "Incident" });
  await page.getByLabel("Only open incidents").click();
  await expect(incidents).toHaveCount(10);
  await expect(page.getByRole("group", { name: "What to do" })).toHaveCount(1);
  await page.getByRole("button", { name: "Show older" }).click();
  await expect(incidents).toContainText(["Incident 2 ", "Incident 1 "]);
  await expect(page.getByRole("button", { name: "Show older" })).toHaveCount(0);
  await page.getByRole("button", { name: "Show newer" }).click();
  await expect(incident).toBeVisible();
});

test("a restart shows among the events, and a crashed worker in the tree with its cause", async ({ page, node }) => {
  await page.goto("/operate/workers");
  await admit(page, node);
  await expect(page.getByRole("row", { name: /gc-local.* running/ })).toBeVisible();
  await expectAccessible(page);
  await page.getByRole("button", { name: "Restart gc-local" }).click();
  await page.getByRole("alertdialog").getByRole("button", { name: "Restart" }).click();
  await page.getByRole("link", { name: "Supervision" }).click();
  const events = findPanel(page, "Events").getByRole("listitem");
  await expect(events.filter({ hasText: /gc-local.*running → / })).toBeVisible();

  const worker = findInTree(page, "datasync-local");
  await expect(worker).toHaveCount(0);
  await node.cli("workers", "crash", "datasync-local");
  await expect(worker.getByText("crashed", { exact: true })).toBeInViewport();
  await expect(worker).toContainText(/crashed on purpose.*ended without a stop/);
  await page.emulateMedia({ colorScheme: "dark" });
  await expectAccessible(page);
});

test("seven tabs share one stream, and another tab takes over when its holder closes @soak", async ({
  page,
  context,
  node,
}) => {
  const watchers = new Set<Page>();
  context.on("request", (request) => {
    if (request.url().endsWith("Supervision/Watch")) watchers.add(request.frame().page());
  });
  await page.goto("/operate/supervision");
  await admit(page, node);
  for (let i = 0; i < 6; i++) {
    const tab = await context.newPage();
    await tab.goto("/operate/supervision");
    await expect(findPanel(tab, "Events")).toContainText("member up");
  }
  expect(watchers.size).toBe(1);

  await page.close();
  await node.cli("workers", "crash", "pool-4");
  for (const tab of context.pages()) {
    await expect(findInTree(tab, "pool-4")).toContainText("crashed");
  }
  expect(watchers.size).toBe(2);
});

test("a call to a model shows against its key's budget @soak", async ({ page, node }) => {
  // Costs are grouped by model, and the chat's tests call the default one on the same node.
  const model = "gpt-4o";
  const completion = {
    id: "1",
    model,
    created: 1,
    choices: [{ index: 0, message: { role: "assistant", content: "Hello" }, finish_reason: "stop" }],
    usage: { prompt_tokens: 20, completion_tokens: 10, total_tokens: 30 },
  };
  await using provider = createServer((_, response) => {
    response.setHeader("content-type", "application/json");
    response.end(JSON.stringify(completion));
  });
  await once(provider.listen(0, "127.0.0.1"), "listening");
  const { port } = provider.address() as AddressInfo;
  await writeFile(join(node.folder, "secret"), "not-a-real-secret", { mode: 0o600 });
  const address = ["--address", `http://127.0.0.1:${port}/v1`, "--allow-private-address"];
  await node.cli("keys", "add", "openai", "--from-file", "secret", "--budget", "5usd/day", ...address);
  const answer = await node.cli("ai", "ask", "say hello", "--model", model);
  const cost = /by the key openai, (0\.0*[1-9]\d*) usd/.exec(answer)?.[1];

  await page.goto("/operate/ai");
  await admit(page, node);
  await expect(page.getByRole("listitem", { name: "openai" })).toContainText(`$${cost} of $5.00`);
  await expect(page.getByRole("row", { name: `${model} $` })).toContainText(`$${cost}`);
  await expectAccessible(page);
});

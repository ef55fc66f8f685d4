import { writeFile } from "node:fs/promises";
import { AxeBuilder } from "@axe-core/playwright";
import {
  test as base,
  type BrowserContext,
  type BrowserContextOptions,
  expect,
  type JSHandle,
  type Page,
} from "@playwright/test";
import { TestNode } from "./support/node.ts";

export { expect };

type Fixtures = {
  /** Uncaught errors, policy violations and requests to other hosts. Any entry fails the test. */
  violations: string[];
  /** Opens a blank page in a new context, which shares nothing with the others, like a second browser. */
  openBrowser: (options?: BrowserContextOptions) => Promise<Page>;
  /** Creates an account in a new context, and returns its page at `/`. */
  join: (name: string, options?: BrowserContextOptions) => Promise<Page>;
};

type WorkerFixtures = {
  /** HOCON within `vivim { }`. A file that sets it with `test.use` gets a node of its own. */
  nodeSettings: string;
  /** Tests share the node, so each uses its own names. A test may leave the node stopped. */
  node: TestNode;
};

/** Playwright's `test`, against a real node. */
export const test = base.extend<Fixtures, WorkerFixtures>({
  nodeSettings: ["", { scope: "worker", option: true }],

  node: [
    async ({ nodeSettings }, use) => {
      const node = new TestNode(nodeSettings);
      await use(node);
      await node.dispose();
    },
    { scope: "worker" },
  ],

  baseURL: async ({ node }, use, testInfo) => {
    await node.start();
    await use(node.url);
    if (testInfo.status !== testInfo.expectedStatus) {
      await writeFile(testInfo.outputPath("node.log"), node.log);
    }
  },

  // eslint-disable-next-line no-empty-pattern -- Playwright reads a fixture's dependencies from this pattern.
  violations: async ({}, use) => {
    const violations: string[] = [];
    await use(violations);
    expect(violations).toEqual([]);
  },

  context: async ({ context, node, violations }, use) => {
    await recordViolations(context, node.url, violations);
    await use(context);
  },

  openBrowser: async ({ browser, node, violations }, use) => {
    const contexts: BrowserContext[] = [];
    await use(async (options) => {
      const context = await browser.newContext(options);
      contexts.push(context);
      await recordViolations(context, options?.baseURL ?? node.url, violations);
      return context.newPage();
    });
    await Promise.all(contexts.map((context) => context.close()));
  },

  join: async ({ openBrowser }, use) => {
    await use(async (name, options) => {
      const page = await openBrowser(options);
      await createAccount(page, name);
      return page;
    });
  },
});

/** Adds a context's uncaught errors, policy violations and requests to other origins to a list. */
export async function recordViolations(context: BrowserContext, origin: string, violations: string[]): Promise<void> {
  context.on("weberror", (event) => violations.push(`uncaught: ${event.error().stack || event.error()}`));
  context.on("request", (request) => {
    if (new URL(request.url()).origin !== origin) violations.push(`request to ${request.url()}`);
  });
  await context.addInitScript(() => {
    addEventListener("securitypolicyviolation", (event) => {
      reportError(new Error(`the policy's ${event.effectiveDirective} blocked ${event.blockedURI}`));
    });
  });
}

/** Goes through /join, and returns the recovery code. */
export async function createAccount(page: Page, name: string): Promise<string> {
  await page.goto("/join");
  const code = await fillInJoining(page, name);
  await expect(page).toHaveURL("/");
  return code;
}

/** Fills in both steps of an open /join, and returns the recovery code. */
export async function fillInJoining(page: Page, name: string): Promise<string> {
  await page.getByLabel("Your name").fill(name);
  await page.getByRole("button", { name: "Continue" }).click();
  const code = await readCopyable(page, "Recovery code");
  await page.getByLabel("I have saved my recovery code").check();
  await page.getByLabel("End of your saved code").fill(code);
  await page.getByRole("button", { name: "Create account" }).click();
  return code;
}

/** Reads the DID of the account that a page is signed in to. */
export async function readDid(page: Page): Promise<string> {
  const stored = await readStored<{ did: string }>(page, "vivim", "session");
  return stored.evaluate(({ did }) => did);
}

/** Returns a handle to the one value of an IndexedDB store. */
export async function readStored<T>(page: Page, database: string, store: string): Promise<JSHandle<T>> {
  const handle: JSHandle = await page.evaluateHandle(
    async ({ database, store }) => {
      const settle = <R>(request: IDBRequest<R>) =>
        new Promise<R>((resolve, reject) => {
          request.onsuccess = () => resolve(request.result);
          request.onerror = () => reject(request.error);
        });
      const connection = await settle(indexedDB.open(database));
      return settle(connection.transaction(store).objectStore(store).get("current"));
    },
    { database, store },
  );
  return handle as JSHandle<T>;
}

/** Fails unless WebCrypto refuses to export the key. */
export async function expectNonExtractable(key: JSHandle<{ privateKey: CryptoKey }>): Promise<void> {
  const exported = key.evaluate(({ privateKey }) => crypto.subtle.exportKey("pkcs8", privateKey));
  await expect(exported).rejects.toThrow("key is not extractable");
}

/** Reads a value that the page offers for copying. */
export function readCopyable(page: Page, label: string): Promise<string> {
  return page.getByRole("group", { name: label, exact: true }).getByRole("code").innerText();
}

/** Fails if axe finds a serious or critical problem in the page as it is now. */
export async function expectAccessible(page: Page): Promise<void> {
  // The builder would send and compile axe's megabyte of source again for each check of a document.
  const axeSource = (await page.evaluate(() => "axe" in window)) ? "/* loaded */" : undefined;
  // The app has no frames, so axe needs no second page to merge their results.
  const { violations } = await new AxeBuilder({ page, axeSource })
    .setLegacyMode()
    .options({ preload: false, resultTypes: ["violations"] })
    .analyze();
  const problems = violations
    .filter(({ impact }) => impact === "serious" || impact === "critical")
    .flatMap(({ id, nodes }) => nodes.map((node) => `${id}: ${node.html}\n${node.failureSummary}`));
  expect(problems).toEqual([]);
}

/** Fails if the page scrolls sideways. */
export async function expectNoOverflow(page: Page): Promise<void> {
  expect(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth)).toBeLessThanOrEqual(0);
}

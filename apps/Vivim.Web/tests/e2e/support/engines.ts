// Debian's Firefox and WebKitGTK, through WebDriver. Playwright drives only its own patched builds of them.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { globSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "@playwright/test";
import { Builder, By, type WebDriver, type WebElement } from "selenium-webdriver";
import { findFreePort } from "./node.ts";

/** A browser engine other than Chromium. */
export type Engine = { name: string; programs: string[]; command: (port: number) => string[]; capabilities: object };

const FIREFOX_PREFERENCES = {
  // The tests name only 127.0.0.1, so this stops whatever the switches below have missed.
  "network.dns.disabled": true,
  "network.proxy.type": 0,
  "network.trr.mode": 5,
  "network.captive-portal-service.enabled": false,
  "network.connectivity-service.enabled": false,
  "services.settings.server": "data:,#remote-settings-dummy/v1",
  "app.normandy.enabled": false,
  "browser.region.network.url": "",
  "browser.safebrowsing.malware.enabled": false,
  "browser.safebrowsing.phishing.enabled": false,
  "datareporting.policy.dataSubmissionEnabled": false,
  "dom.push.connection.enabled": false,
  "extensions.update.enabled": false,
  "media.gmp-manager.updateEnabled": false,
  "devtools.console.stdout.content": true,
};

/** Firefox obeys `services.settings.server` only with the first. The second keeps GTK from looking for a desktop. */
const VARIABLES = { MOZ_REMOTE_SETTINGS_DEVTOOLS: "1", NO_AT_BRIDGE: "1" };

/** The engines, with the programs that each needs. */
export const ENGINES: Engine[] = [
  {
    name: "Firefox",
    programs: ["firefox-esr", "geckodriver"],
    command: (port) => ["geckodriver", `--port=${port}`, "--websocket-port=0", `--binary=${locate("firefox-esr")}`],
    capabilities: { browserName: "firefox", "moz:firefoxOptions": { args: ["-headless"], prefs: FIREFOX_PREFERENCES } },
  },
  {
    name: "WebKit",
    programs: ["WebKitWebDriver", "xvfb-run", "xauth"],
    command: (port) => [
      "xvfb-run",
      "--auto-servernum",
      "-s",
      "-screen 0 1400x1000x24",
      "WebKitWebDriver",
      `--port=${port}`,
    ],
    capabilities: {
      browserName: "MiniBrowser",
      "webkitgtk:browserOptions": {
        binary: globSync("/usr/lib/*/webkit2gtk-4.*/MiniBrowser")[0],
        args: ["--automation"],
      },
    },
  },
];

/** Returns the path of a program, or an empty text if it is not installed. */
export function locate(program: string): string {
  return spawnSync("sh", ["-c", `command -v ${program}`], { encoding: "utf8" }).stdout.trim();
}

/** Runs in the page. WebDriver has no script that precedes the app's, so an error of a page's first moments is missed. */
function recordErrors(): void {
  const record = (text: unknown) =>
    sessionStorage.setItem("errors", `${sessionStorage.getItem("errors") ?? ""}${text}\n`);
  window.onerror = record;
  // The work of a page that is left gets cut off.
  window.onpagehide = () => (window.onunhandledrejection = null);
  window.onunhandledrejection = ({ reason }) => record(reason);
  window.onsecuritypolicyviolation = ({ blockedURI }) => record(`the policy blocked ${blockedURI}`);
}

/** A browser that has crashed or hangs must not keep a test from ending. */
function attempt<T>(command: Promise<T> | undefined): Promise<T | undefined> {
  return Promise.race([command?.catch(() => undefined), sleep(10_000, undefined, { ref: false })]);
}

/** One browser with an empty profile. It finds things by their visible words, and waits for them. */
export class EngineBrowser {
  /** What the browser and its pages have printed. */
  log = "";
  readonly #origin: string;
  readonly #home = mkdtempSync(join(tmpdir(), "vivim-engine-"));
  #driver: WebDriver | undefined;
  #stop: (() => Promise<unknown>) | undefined;

  constructor(origin: string) {
    this.#origin = origin;
  }

  get driver(): WebDriver {
    if (!this.#driver) throw new Error("The browser is not running.");
    return this.#driver;
  }

  async start({ command, capabilities }: Engine): Promise<void> {
    const port = await findFreePort();
    const [program = "", ...args] = command(port);
    // Without the machine's variables, the browser knows no proxy and no desktop session.
    const env = { PATH: process.env.PATH, HOME: this.#home, TMPDIR: this.#home, LANG: "C.UTF-8", ...VARIABLES };
    // A process group of its own lets the display and the browser end with the driver.
    const child = spawn(program, args, { env, detached: true });
    const kill = () => void process.kill(-child.pid!, "SIGTERM");
    const exited = once(child, "exit").finally(() => process.off("exit", kill));
    process.once("exit", kill);
    this.#stop = async () => (child.exitCode === null && kill(), exited);
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (output) => (this.log += output));

    const url = `http://127.0.0.1:${port}`;
    await expect(() => fetch(`${url}/status`)).toPass({ timeout: 30_000 });
    this.#driver = await new Builder()
      .disableEnvironmentOverrides()
      .usingServer(url)
      .withCapabilities(capabilities)
      .build();
    await this.driver.manage().window().setRect({ width: 1_360, height: 900 });
  }

  async goto(path: string): Promise<void> {
    await this.driver.get(this.#origin + path);
  }

  /** Presses the last button or link of this name, which is the one of an open dialog. */
  async press(name: string): Promise<void> {
    const isNamed = `normalize-space() = "${name}" or @aria-label = "${name}"`;
    await this.#use(`(//*[self::button[not(@disabled)] or self::a or self::label][${isNamed}])[last()]`, (element) =>
      element.click(),
    );
  }

  /** Types into the field with this label. */
  async type(label: string, text: string): Promise<void> {
    const isLabelled = `@aria-label = "${label}" or @id = //label[normalize-space() = "${label}"]/@for`;
    await this.#use(`//*[self::input or self::textarea][${isLabelled}]`, (element) => element.sendKeys(text));
  }

  /** Reads a value that the page offers for copying. */
  readCopyable(label: string): Promise<string> {
    return this.#use(`//*[@role = "group"][@aria-label = "${label}"]//code`, (element) => element.getText());
  }

  /** Waits until an element of this kind has all these texts. */
  async expectText(tag: string, ...texts: string[]): Promise<void> {
    const conditions = texts.map((text) => `[contains(., "${text}")]`).join("");
    await this.#use(`//${tag}${conditions}`, async (element) => expect(await element.isDisplayed()).toBe(true));
  }

  /** The uncaught errors and the policy violations of its pages so far. */
  async listErrors(): Promise<string[]> {
    const errors = await attempt(this.#driver?.executeScript<string | null>(() => sessionStorage.getItem("errors")));
    return errors?.trim().split("\n") ?? [];
  }

  /** Does nothing if the browser has failed to start, or has crashed. */
  async saveScreenshot(path: string): Promise<void> {
    const picture = await attempt(this.#driver?.takeScreenshot());
    if (picture) writeFileSync(path, picture, "base64");
  }

  /** Ends the browser, and deletes its profile. */
  async close(): Promise<void> {
    await attempt(this.#driver?.quit());
    this.#driver = undefined;
    await this.#stop?.();
    this.#stop = undefined;
    rmSync(this.#home, { recursive: true, force: true, maxRetries: 5 });
  }

  /** WebDriver itself does not wait for an element to appear, or for a page to stop replacing it. */
  async #use<T>(xpath: string, action: (element: WebElement) => Promise<T>): Promise<T> {
    let result!: T;
    await expect(async () => {
      await this.driver.executeScript(recordErrors);
      result = await action(await this.driver.findElement(By.xpath(xpath)));
    }, xpath).toPass({ timeout: 45_000, intervals: [250] });
    return result;
  }
}

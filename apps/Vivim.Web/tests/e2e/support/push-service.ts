// A push service on loopback (RFC 8030), and the browser's side of it, which Chromium has only for Google's.
import { createECDH, createPublicKey, type ECDH, randomBytes, randomUUID, verify } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingHttpHeaders, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { type BrowserContext, expect, type Page, type Worker } from "@playwright/test";
import ece from "http_ece";
import type { Alert } from "../../../src/web-push/alert.ts";
import { TRAY_LOCK } from "../../../src/web-push/tray.ts";

/** A push that the service has decrypted. `bytes` is the size of its ciphertext. */
export type Push = { text: string; alert: Alert; headers: IncomingHttpHeaders; bytes: number };

type Subscription = { endpoint: string; keys: ECDH; auth: Buffer; serverKey: Buffer };

/** One browser's subscription, and what has come for it. */
export class PushTarget {
  subscription: Subscription | undefined;
  /** How often the browser has subscribed. */
  count = 0;
  /** The statuses with which the service answers the next pushes, in place of taking them. */
  readonly refusals: number[] = [];
  /** The pushes that no test has taken. */
  readonly pushes: Push[] = [];

  /** Replaces the subscription. */
  subscribe(origin: string, serverKey: Buffer): void {
    const keys = createECDH("prime256v1");
    keys.generateKeys();
    this.subscription = { endpoint: `${origin}/push/${randomUUID()}`, keys, auth: randomBytes(16), serverKey };
    this.count++;
  }

  /** Waits for the next push. */
  async next(): Promise<Push> {
    await expect.poll(() => this.pushes.length).toBeGreaterThan(0);
    return this.pushes.shift() as Push;
  }
}

/** Takes only pushes with a valid VAPID token of the key that the browser has named. */
export class PushService {
  /** What was wrong with the requests that it has refused by itself. */
  readonly faults: string[] = [];
  readonly #targets: PushTarget[] = [];
  readonly #server = createServer((request, response) => {
    this.#receive(request)
      .catch((error: unknown) => (this.faults.push(`${error}`), 400))
      .then((status) => response.writeHead(status).end());
  });

  get origin(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  async start(): Promise<void> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
  }

  stop(): void {
    this.#server.closeAllConnections();
    this.#server.close();
  }

  /** Makes the pages of a context subscribe here, or get an endpoint at another origin. */
  async attach(context: BrowserContext, origin = this.origin): Promise<PushTarget> {
    const target = new PushTarget();
    this.#targets.push(target);
    await context.grantPermissions(["notifications"]);
    await context.exposeFunction("callPushService", (action: string, serverKey: number[]) => {
      if (action === "unsubscribe") target.subscription = undefined;
      if (action === "subscribe") target.subscribe(origin, Buffer.from(serverKey));
      return describe(target.subscription);
    });
    await context.addInitScript(replacePushManager);
    return target;
  }

  async #receive(request: IncomingMessage): Promise<number> {
    const body = await buffer(request);
    const target = this.#targets.find(({ subscription }) => subscription?.endpoint === this.origin + request.url);
    if (!target?.subscription) return 410;
    const refusal = target.refusals.shift();
    if (refusal) return refusal;
    const { headers } = request;
    const { keys, auth, serverKey } = target.subscription;
    expectVapid(headers.authorization ?? "", serverKey);
    expect(headers).toMatchObject({
      "content-encoding": "aes128gcm",
      "content-length": `${body.length}`,
      ttl: expect.stringMatching(/^[1-9]\d*$/),
      topic: expect.stringMatching(/^[\w-]{1,32}$/),
    });
    const text = ece.decrypt(body, { version: "aes128gcm", privateKey: keys, authSecret: auth }).toString();
    target.pushes.push({ text, alert: JSON.parse(text), headers, bytes: body.length });
    return 201;
  }
}

/** Hands a push to the service worker, which is first stopped as in a browser that has been idle. */
export async function deliver(page: Page, { text }: Pick<Push, "text">): Promise<void> {
  const tools = await page.context().newCDPSession(page);
  const found = new Promise<string>((resolve) => {
    tools.on("ServiceWorker.workerRegistrationUpdated", ({ registrations: [first] }) => {
      if (first) resolve(first.registrationId);
    });
  });
  await tools.send("ServiceWorker.enable");
  const registrationId = await found;
  await tools.send("ServiceWorker.stopAllWorkers");
  await tools.send("ServiceWorker.deliverPushMessage", {
    origin: new URL(page.url()).origin,
    registrationId,
    data: text,
  });
  await tools.detach();
}

/** Replaces a subscription as a push service may, and waits until the worker has dealt with the event. */
export async function renewInWorker(worker: Worker, target: PushTarget): Promise<void> {
  const { endpoint, serverKey } = target.subscription as Subscription;
  target.subscribe(new URL(endpoint).origin, serverKey);
  await worker.evaluate(`
    globalThis.callPushService = async () => (${JSON.stringify(describe(target.subscription))});
    (${replacePushManager})();
    new Promise((waitUntil) => dispatchEvent(Object.assign(new Event("pushsubscriptionchange"), { waitUntil })))`);
}

/** Lists the notifications on the screen, as "title: body" without the marks that isolate names. */
export function listNotifications(page: Page): Promise<string[]> {
  return page.evaluate(async (lock) => {
    const registration = await navigator.serviceWorker.ready;
    const shown = await navigator.locks.request(lock, () => registration.getNotifications());
    return shown.map(({ title, body }) => `${title}: ${body}`.replace(/[\u2068\u2069]/g, "")).sort();
  }, TRAY_LOCK);
}

function describe(subscription: Subscription | undefined): object | null {
  if (!subscription) return null;
  const { endpoint, keys, auth, serverKey } = subscription;
  return { endpoint, p256dh: [...keys.getPublicKey()], auth: [...auth], serverKey: [...serverKey] };
}

/** RFC 8292. Apple's service also demands the subject. */
function expectVapid(authorization: string, serverKey: Buffer): void {
  const [, header = "", claims = "", signature = "", key] =
    /^vapid t=([\w-]+)\.([\w-]+)\.([\w-]+), ?k=([\w-]+)$/.exec(authorization) ?? [];
  expect(key).toBe(serverKey.toString("base64url"));
  const [x, y] = [1, 33].map((start) => serverKey.subarray(start, start + 32).toString("base64url"));
  const publicKey = createPublicKey({ format: "jwk", key: { kty: "EC", crv: "P-256", x, y } });
  const signed = Buffer.from(`${header}.${claims}`);
  expect(
    verify("sha256", signed, { key: publicKey, dsaEncoding: "ieee-p1363" }, Buffer.from(signature, "base64url")),
  ).toBe(true);
  const { aud, exp, sub } = JSON.parse(Buffer.from(claims, "base64url").toString());
  expect(new URL(aud).hostname).toBe("127.0.0.1");
  expect(sub).toBe("https://127.0.0.1");
  expect(exp - Date.now() / 1_000).toBeGreaterThan(0);
  expect(exp - Date.now() / 1_000).toBeLessThan(86_400);
}

/** It runs in the page. */
function replacePushManager(): void {
  type Described = { endpoint: string; p256dh: number[]; auth: number[]; serverKey: number[] };
  type Call = (action: string, serverKey?: number[]) => Promise<Described | null>;
  const call: Call = (...values) => (globalThis as unknown as { callPushService: Call }).callPushService(...values);
  const revive = (found: Described | null) =>
    found && {
      endpoint: found.endpoint,
      options: { applicationServerKey: new Uint8Array(found.serverKey).buffer },
      getKey: (name: "p256dh" | "auth") => new Uint8Array(found[name]).buffer,
      unsubscribe: () => call("unsubscribe").then(() => true),
    };
  if (!("PushManager" in globalThis)) return;
  Object.assign(PushManager.prototype, {
    getSubscription: () => call("get").then(revive),
    subscribe: (options: { applicationServerKey: Uint8Array }) =>
      call("subscribe", [...options.applicationServerKey]).then(revive),
  });
}

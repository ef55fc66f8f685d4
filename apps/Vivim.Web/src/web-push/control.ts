// Turns this browser's notifications on and off.
import { createClient } from "@connectrpc/connect";
import { coalesce } from "@vivim/client/internal/messages/coalesce.ts";
import { retry } from "@vivim/client/internal/node/retry.ts";
import { WebPush } from "@vivim/client/protos/web_push_pb.js";
import { publish } from "../device/tabs.ts";
import { viewerTransport } from "../node/clients.ts";
import { describeError } from "../node/errors.ts";
import { eraseShared, readShared } from "./shared.ts";
import { PUSH_LOCK, renewPushes, startPushes } from "./subscription.ts";
import { pushStatus } from "./summary.ts";
import { closeNotifications } from "./tray.ts";

/** Signing out must not wait long for a node that is away. The push service then tells it that the browser is gone. */
const REMOVAL_TIMEOUT_MS = 3_000;

/** The worker first downloads the whole app. */
const WORKER_TIMEOUT_MS = 90_000;

const service = createClient(WebPush, viewerTransport);

const isSupported = () => "serviceWorker" in navigator && "PushManager" in window && "Notification" in window;

/** Asks for the permission, and subscribes. Browsers allow that only in answer to a click. */
export async function turnOn(): Promise<void> {
  const permission = await Notification.requestPermission();
  if (permission === "granted") await startPushes(await awaitWorker(), service);
  publish("pushChanged", null);
  if (permission === "default")
    throw new Error("The browser has not allowed notifications. Try again, and allow them.");
}

/** Ends the subscription, and removes all that this browser keeps for it. */
export async function turnOff(): Promise<void> {
  if (!isSupported()) return;
  await navigator.locks.request(PUSH_LOCK, async () => {
    await eraseShared();
    const registration = await navigator.serviceWorker.getRegistration();
    if (!registration?.active) return;
    await closeNotifications(registration);
    const subscription = await registration.pushManager.getSubscription();
    if (!subscription) return;
    // Either is enough.
    await Promise.allSettled([
      subscription.unsubscribe(),
      service.removePushSubscription({}, { timeoutMs: REMOVAL_TIMEOUT_MS }),
    ]);
  });
  publish("pushChanged", null);
}

/** Finds out whether notifications work, and gives the node the subscription again if they are on. */
export async function refreshStatus(): Promise<void> {
  if (!isSupported()) return pushStatus.set({ state: "unsupported" });
  if (Notification.permission === "denied") return pushStatus.set({ state: "blocked" });
  if (!(await readShared("isOn"))) return pushStatus.set({ state: "off" });
  if (Notification.permission !== "granted") {
    return pushStatus.set({ state: "off", problem: "The browser has taken back its permission." });
  }
  if (pushStatus.get()?.state !== "on") pushStatus.set({ state: "on" });
  void renew();
}

/** A node that has just started opens streams before it takes subscriptions. */
const renew = coalesce(async () => {
  const problem = await retry(async () => renewPushes(await awaitWorker(), service)).catch(describeError);
  if (pushStatus.get()?.state === "on") pushStatus.set({ state: "on", problem: problem ?? undefined });
});

function awaitWorker(): Promise<ServiceWorkerRegistration> {
  const { promise, reject } = Promise.withResolvers<never>();
  const problem = new Error("This browser has not stored the app. Check that it lets this site keep data.");
  const timer = setTimeout(reject, WORKER_TIMEOUT_MS, problem);
  return Promise.race([navigator.serviceWorker.ready, promise]).finally(() => clearTimeout(timer));
}

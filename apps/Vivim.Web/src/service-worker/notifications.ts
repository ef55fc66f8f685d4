// Shows pushes, and opens the app from them. The worker decrypts no message, so none shows on a lock screen.
import { type Alert, describeAlert, parseAlert } from "../web-push/alert.ts";
import { readShared, type WorkerMessage, writeShared } from "../web-push/shared.ts";
import { closeNotifications, showNotification } from "../web-push/tray.ts";
import { worker } from "./scope.ts";

/** Shows a push, unless the user is looking at the app, which shows the news itself. */
export async function showPush(payload: string): Promise<void> {
  const alert = parseAlert(payload);
  const tabs = await worker.clients.matchAll({ type: "window" });
  for (const tab of tabs) tell(tab, { kind: "pushed" });
  const names = await readShared("names").catch(() => undefined);
  const { title, body, tag, path } = describeAlert(alert, names?.[alert.chat ?? ""]);
  // Only Settings lists the requests of AI clients.
  const isSeen = alert.kind !== "approval" && tabs.some((tab) => tab.focused && isApp(tab));
  if (isSeen && !(await mustShowEach())) return;

  const options = {
    body,
    tag,
    icon: "/icons/icon-192.png",
    badge: "/icons/badge.png",
    timestamp: alert.timeMs,
    silent: isSeen,
    renotify: !isSeen,
    requireInteraction: alert.kind === "call",
    data: { ...alert, path },
  };
  await showNotification(worker.registration, title, options);
  if (isSeen) await closeNotifications(worker.registration, (shown) => shown.tag === tag);
  else await raiseBadge(alert);
}

/** Brings up a tab with the notification's view. An open tab is not reloaded, since it may be in a call. */
export async function openNotification(notification: Notification): Promise<void> {
  notification.close();
  const { path } = notification.data as { path: string };
  const tab = (await worker.clients.matchAll({ type: "window" })).find(isApp);
  if (!tab) return void (await worker.clients.openWindow(path));
  tell(tab, { kind: "open", path });
  await tab.focus();
}

function tell(tab: WindowClient, message: WorkerMessage): void {
  tab.postMessage(message);
}

function isApp({ url }: WindowClient): boolean {
  return !/^\/(operate|status|v1|licenses)/.test(new URL(url).pathname);
}

/** Safari ends a subscription after three pushes without a notification, even while the app is in front. */
async function mustShowEach(): Promise<boolean> {
  const subscription = await worker.registration.pushManager.getSubscription();
  return subscription !== null && new URL(subscription.endpoint).hostname.endsWith(".push.apple.com");
}

/** Adds an alert to the number on the app's icon. An open tab sets the exact one. */
function raiseBadge({ chat, post }: Alert): Promise<void> {
  return navigator.locks.request("web-push-badge", async () => {
    const { count, chats } = (await readShared("badge")) ?? { count: 0, chats: [] };
    if (chat ? chats.includes(chat) : !post) return;
    await writeShared({ badge: { count: count + 1, chats: chat ? [...chats, chat] : chats } });
    if ("setAppBadge" in navigator) await navigator.setAppBadge(count + 1);
  });
}

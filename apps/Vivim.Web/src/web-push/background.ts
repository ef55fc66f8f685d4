// Keeps the subscription current while the app is open, and the notifications true to what is unread.
import { getShownName } from "@vivim/client/internal/messages/circles/roster.ts";
import { coalesce } from "@vivim/client/internal/messages/coalesce.ts";
import { findCircle } from "@vivim/client/internal/messages/events/conversation.ts";
import type { Conversation } from "@vivim/client/internal/messages/history.ts";
import { sync } from "@vivim/client/internal/messages/operations.ts";
import { navigate } from "wouter/use-browser-location";
import { subscribe } from "../device/tabs.ts";
import { readConversations } from "../messages/conversations.ts";
import { getMessageDevice } from "../messages/device.ts";
import type { Alert } from "./alert.ts";
import { refreshStatus } from "./control.ts";
import { type WorkerMessage, writeShared } from "./shared.ts";
import { appBadge, pushStatus } from "./summary.ts";
import { closeNotifications } from "./tray.ts";

/** Starts to follow the service worker, the node and the messages. */
export function watchPushes(): void {
  const refresh = coalesce(() => refreshStatus().catch(console.warn));
  // A stream opens anew after a restore, which may have lost the subscription or the cluster's key.
  subscribe("streamOpened", refresh);
  subscribe("pushChanged", refresh);
  void refresh();

  // A phone cuts the streams of an app in the background, and they take a minute to notice.
  const receive = coalesce(() => sync(getMessageDevice()).catch(() => undefined));
  document.addEventListener("visibilitychange", () => document.hidden || void Promise.all([receive(), refresh()]));
  if (!("serviceWorker" in navigator)) return;
  navigator.serviceWorker.onmessage = ({ data }: MessageEvent<WorkerMessage>) => {
    if (data.kind === "open") navigate(data.path);
    void receive();
  };

  const align = coalesce(() => alignWithChats().catch(console.warn));
  subscribe("messagesChanged", align);
  pushStatus.subscribe(() => void align());
  appBadge.subscribe(() => void align());
  subscribe("notificationsRead", () => closeAlerts(({ post }) => post !== undefined).catch(console.warn));
}

async function alignWithChats(): Promise<void> {
  if (pushStatus.get()?.state !== "on") return;
  const conversations = await readConversations();
  const circles = conversations.filter(({ id }) => findCircle(id));
  await writeShared({
    names: Object.fromEntries(circles.map(({ id, roster }) => [id, getShownName(roster)])),
    badge: { count: appBadge.get(), chats: conversations.filter(({ isUnread }) => isUnread).map(({ id }) => id) },
  });
  await closeAlerts((alert) => conversations.some((conversation) => isRead(alert, conversation)));
}

/** A push may be ahead of its message. */
function isRead({ chat, timeMs }: Alert, { id, isUnread, last }: Conversation): boolean {
  return chat === id && !isUnread && last !== undefined && last.sequence / 1_000n >= timeMs;
}

async function closeAlerts(isOver: (alert: Alert) => boolean): Promise<void> {
  if (pushStatus.get()?.state !== "on") return;
  const registration = await navigator.serviceWorker.getRegistration();
  if (!registration?.active) return;
  await closeNotifications(registration, ({ data }) => isOver(data as Alert));
}

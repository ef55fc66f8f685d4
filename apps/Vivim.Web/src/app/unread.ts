// What waits for the user, as the tab's title and the installed app's icon show it.
import { useEffect } from "react";
import { useStore } from "../device/store.ts";
import { unreadChats } from "../messages/summary.ts";
import { usePrivateNotifications, useUnreadCount } from "../notifications/queries.ts";
import { appBadge } from "../web-push/summary.ts";

/** The unread chats and notifications together. `label` is such as "3" or "31+", and empty for none. */
export function useUnreadTotal(): { count: number; label: string } {
  const notifications = useUnreadCount();
  // An invitation, or a reply to a private post, is both a notification and a chat's message.
  const shared = usePrivateNotifications().filter(({ isRead, isInUnreadChat }) => isInUnreadChat && !isRead).length;
  const count = useStore(unreadChats) + Math.max((Number.parseInt(notifications) || 0) - shared, 0);
  return { count, label: count > 0 ? `${count}${notifications.endsWith("+") ? "+" : ""}` : "" };
}

/** Keeps that count on the app's icon, in the browsers that can. */
export function useAppBadge(): void {
  const { count } = useUnreadTotal();
  useEffect(() => {
    appBadge.set(count);
    if (!("setAppBadge" in navigator)) return undefined;
    // A count of 0 clears it. Safari refuses without the permission for notifications.
    const show = () => void navigator.setAppBadge(count).catch(() => undefined);
    show();
    // The service worker only guesses it while the page is out of sight.
    document.addEventListener("visibilitychange", show);
    return () => document.removeEventListener("visibilitychange", show);
  }, [count]);
}

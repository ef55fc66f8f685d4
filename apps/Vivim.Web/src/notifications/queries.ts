import { type InfiniteData, useInfiniteQuery, type UseInfiniteQueryResult, useQuery } from "@tanstack/react-query";
import type { PrivateNotification } from "@vivim/client/internal/messages/notifications.ts";
import { getReason } from "@vivim/client/internal/node/errors.ts";
import { type ListNotificationsResponse, NotificationKind, PreferenceKind } from "@vivim/client/protos/social_pb.js";
import { getViewer } from "../device/device.ts";
import { useStore } from "../device/store.ts";
import { publish } from "../device/tabs.ts";
import { privateNotifications } from "../messages/summary.ts";
import { useHiddenPeople } from "../moderation/preferences.ts";
import { social } from "../node/clients.ts";
import { getMinHeight } from "../node/height.ts";
import { PAGING } from "../node/paging.ts";

const PAGE_SIZE = 30;

function fetchPage(pageToken: string): Promise<ListNotificationsResponse> {
  return social.listNotifications({ pageToken, pageSize: PAGE_SIZE, minHeight: getMinHeight() });
}

/** The user's notifications, newest first. */
export function useNotifications(): UseInfiniteQueryResult<InfiniteData<ListNotificationsResponse>> {
  return useInfiniteQuery({
    queryKey: ["notifications", "list"],
    queryFn: ({ pageParam }) => fetchPage(pageParam),
    ...PAGING,
    staleTime: 0,
  });
}

/** The notifications of this browser's device that are not muted or turned off, newest first. */
export function usePrivateNotifications(): PrivateNotification[] {
  const all = useStore(privateNotifications);
  const { data } = useHiddenPeople();
  if (!data) return [];
  return all
    .filter(({ actor }) => !data.mute.includes(actor) && !data.block.includes(actor))
    .filter(({ kind }) => !data.silenced.includes(NotificationKind[kind].toLowerCase().replaceAll("_", "-")));
}

/** The number of unread notifications, such as "3" or "30+". Empty if there are none. */
export function useUnreadCount(): string {
  const { data } = useQuery({
    queryKey: ["notifications", "unread"],
    queryFn: () => fetchPage(""),
    enabled: getViewer() !== undefined,
    refetchOnWindowFocus: true,
  });
  const own = usePrivateNotifications();
  const count = [...own, ...(data?.notifications ?? [])].filter(({ isRead }) => !isRead).length;
  if (!count) return "";
  return count >= PAGE_SIZE ? `${PAGE_SIZE}+` : String(count);
}

/** Marks everything up to a cursor as read, on all of the user's devices. */
export async function markRead(cursor: string): Promise<void> {
  try {
    await social.setPreference({ kind: PreferenceKind.READ, name: "notifications", value: cursor });
  } catch (error) {
    // A browser without messages changes no preference. The user has not asked for this one, so it fails quietly.
    if (getReason(error) === "SIGNER_NOT_AUTHORIZED") return;
    throw error;
  }
  publish("notificationsRead", null);
}

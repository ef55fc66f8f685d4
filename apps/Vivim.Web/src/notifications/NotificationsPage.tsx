import { focusManager } from "@tanstack/react-query";
import type { PrivateNotification } from "@vivim/client/internal/messages/notifications.ts";
import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { type Notification, NotificationKind } from "@vivim/client/protos/social_pb.js";
import { Bell } from "lucide-react";
import { lazy, type ReactNode, Suspense, useEffect, useState, useSyncExternalStore } from "react";
import { Page } from "../app/Page.tsx";
import { loadMessageDevice, useIsReadingPrivate } from "../messages/summary.ts";
import { LabelsLink } from "../moderation/LabelsLink.tsx";
import { useHiddenPeople } from "../moderation/preferences.ts";
import { QuotedPost } from "../posts/QuotedPost.tsx";
import { EmptyState, LoadMore, QueryFallback } from "../ui/list.tsx";
import { toastError } from "../ui/toast.tsx";
import { NotificationRow } from "./NotificationRow.tsx";
import { OwnPostLink } from "./OwnPostLink.tsx";
import { groupNotifications, groupPrivateNotifications } from "./groups.ts";
import { markRead, useNotifications, usePrivateNotifications } from "./queries.ts";

const PrivateSubject = lazy(() => import("./PrivateSubject.tsx").catch(throwLoadError));

const MAX_READ_PRIVATE = 30;

/** What others have done that concerns the user. Seeing the list marks it as read. */
export function NotificationsPage(): ReactNode {
  const query = useNotifications();
  const notifications = query.data?.pages.flatMap((page) => page.notifications);
  const newestUnread = notifications?.find(({ isRead }) => !isRead)?.cursor;
  const isVisible = useSyncExternalStore(
    (listener) => focusManager.subscribe(listener),
    () => focusManager.isFocused(),
  );

  useEffect(() => {
    if (newestUnread && isVisible) markRead(newestUnread).catch(toastError);
  }, [newestUnread, isVisible]);
  const own = useSeenNotifications(isVisible);
  const groups = groupNotifications(notifications ?? []);
  // A private one that is older than the loaded pages waits for them, unless it is new.
  const oldestMs = query.hasNextPage ? (notifications?.at(-1)?.timeMs ?? 0n) : 0n;
  const ownGroups = groupPrivateNotifications(own.filter(({ isRead, timeMs }) => !isRead || timeMs >= oldestMs));
  const rows = [...groups, ...ownGroups].sort(([a], [b]) => Number(b.timeMs - a.timeMs));
  const isReadingPrivate = useIsReadingPrivate();
  const isLoading = useHiddenPeople().isLoading || isReadingPrivate;

  return (
    <Page title="Notifications">
      <LabelsLink />
      {notifications ? (
        <ul>
          {rows.map((row) => {
            const [first] = row;
            return (
              <NotificationRow key={"cursor" in first ? first.cursor : first.id} causes={row}>
                <Suspense>
                  {"cursor" in first ? (
                    <Subject notification={first} />
                  ) : (
                    <PrivateSubject kind={first.kind} message={first.message} />
                  )}
                </Suspense>
              </NotificationRow>
            );
          })}
        </ul>
      ) : (
        <QueryFallback query={query} />
      )}
      {notifications && rows.length === 0 && !isLoading && (
        <EmptyState icon={Bell} title="No notifications yet">
          Replies, mentions, reactions, reposts, follows, friend requests and invitations appear here.
        </EmptyState>
      )}
      <LoadMore query={query} />
    </Page>
  );
}

function Subject({ notification: { kind, post, reposted } }: { notification: Notification }): ReactNode {
  if (reposted || kind === NotificationKind.REACTION) return <OwnPostLink id={reposted || post} />;
  return post && <QuotedPost id={post} />;
}

/** Marks the private notifications as read while they are visible. Those that were new stay so on this page. */
function useSeenNotifications(isVisible: boolean): PrivateNotification[] {
  const all = usePrivateNotifications();
  const [seen, setSeen] = useState<string[]>([]);
  const added = all.filter(({ id, isRead }) => !isRead && !seen.includes(id)).map(({ id }) => id);
  if (isVisible && added.length > 0) setSeen([...seen, ...added]);

  useEffect(() => {
    if (seen.length === 0) return;
    import("@vivim/client/internal/messages/notifications.ts")
      .then(async ({ markNotificationsRead }) => markNotificationsRead(await loadMessageDevice(), seen), throwLoadError)
      .catch(toastError);
  }, [seen]);

  return all
    .map((one) => ({ ...one, isRead: one.isRead && !seen.includes(one.id) }))
    .filter(({ isRead }, index) => !isRead || index < MAX_READ_PRIVATE);
}

import { focusManager } from "@tanstack/react-query";
import { AtSign, Bell, Heart, type LucideIcon, MessageCircle, Repeat2, UserRoundPlus, UsersRound } from "lucide-react";
import { lazy, type ReactNode, Suspense, useEffect, useState, useSyncExternalStore } from "react";
import { Page } from "../app/Page.tsx";
import { NotificationKind } from "../gen/vivim/v1/social_pb.js";
import type { PrivateNotification } from "../messages/summary.ts";
import { LabelsLink } from "../moderation/LabelsLink.tsx";
import { throwLoadError } from "../node/errors.ts";
import { AvatarLink } from "../people/Avatar.tsx";
import { FollowButton } from "../people/FollowButton.tsx";
import { FriendButton } from "../people/FriendButton.tsx";
import { NameLink } from "../people/Name.tsx";
import { QuotedPost } from "../posts/QuotedPost.tsx";
import { Badge } from "../ui/badge.tsx";
import { cn } from "../ui/cn.ts";
import { EmptyState, LoadMore, QueryFallback } from "../ui/list.tsx";
import { toastError } from "../ui/toast.tsx";
import { markRead, useNotifications, usePrivateNotifications } from "./queries.ts";
import { ReactionIcon } from "./ReactionIcon.tsx";

const PrivateSubject = lazy(() => import("./PrivateSubject.tsx").catch(throwLoadError));

const MAX_READ_PRIVATE = 30;

const KINDS: Partial<Record<NotificationKind, { icon: LucideIcon; text: string }>> = {
  [NotificationKind.REPLY]: { icon: MessageCircle, text: "replied to you" },
  [NotificationKind.QUOTE]: { icon: Repeat2, text: "quoted your post" },
  [NotificationKind.MENTION]: { icon: AtSign, text: "mentioned you" },
  [NotificationKind.REACTION]: { icon: Heart, text: "reacted to your post" },
  [NotificationKind.FOLLOW]: { icon: UserRoundPlus, text: "followed you" },
  [NotificationKind.FRIEND_REQUEST]: { icon: UsersRound, text: "wants to be friends" },
  [NotificationKind.FRIEND_ACCEPTED]: { icon: UsersRound, text: "accepted your friend request" },
  [NotificationKind.CIRCLE_INVITATION]: { icon: UsersRound, text: "invited you to a circle" },
};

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
  const [first = [], ...later] = query.data?.pages.map((page) => page.notifications) ?? [];
  // The node's have no time by which to merge the two lists.
  const rows = [
    ...own.filter(({ isRead }) => !isRead),
    ...first,
    ...own.filter(({ isRead }) => isRead),
    ...later.flat(),
  ];

  return (
    <Page title="Notifications">
      <LabelsLink />
      {notifications ? (
        <ul>
          {rows.map((one) =>
            "cursor" in one ? (
              <Row
                key={one.cursor}
                notification={one}
                icon={one.kind === NotificationKind.REACTION && <ReactionIcon notification={one} />}
              >
                {one.post && <QuotedPost id={one.post} />}
              </Row>
            ) : (
              <Row key={one.id} notification={one}>
                <Suspense>
                  <PrivateSubject id={one.id} />
                </Suspense>
              </Row>
            ),
          )}
        </ul>
      ) : (
        <QueryFallback query={query} />
      )}
      {notifications && rows.length === 0 && (
        <EmptyState icon={Bell} title="No notifications yet">
          Replies, mentions, reactions, follows, friend requests and invitations appear here.
        </EmptyState>
      )}
      <LoadMore query={query} />
    </Page>
  );
}

/** Marks the private notifications as read while they are visible. Those that were new stay so on this page. */
function useSeenNotifications(isVisible: boolean): PrivateNotification[] {
  const all = usePrivateNotifications();
  const [seen, setSeen] = useState<string[]>([]);
  const added = all.filter(({ id, isRead }) => !isRead && !seen.includes(id)).map(({ id }) => id);
  if (isVisible && added.length > 0) setSeen([...seen, ...added]);

  useEffect(() => {
    if (seen.length === 0) return;
    import("../messages/notifications.ts")
      .then(({ markNotificationsRead }) => markNotificationsRead(seen), throwLoadError)
      .catch(toastError);
  }, [seen]);

  return all
    .map((one) => ({ ...one, isRead: one.isRead && !seen.includes(one.id) }))
    .filter(({ isRead }, index) => !isRead || index < MAX_READ_PRIVATE);
}

const REQUESTS = [NotificationKind.FRIEND_REQUEST, NotificationKind.CIRCLE_INVITATION];

type RowProps = {
  notification: { kind: NotificationKind; actor: string; actorName?: string; isRead: boolean };
  /** Replaces the icon of the notification's kind. */
  icon?: ReactNode;
  children: ReactNode;
};

function Row({ notification: { kind, actor, actorName, isRead }, icon, children }: RowProps): ReactNode {
  const { icon: Icon, text } = KINDS[kind] ?? { icon: Bell, text: "did something that concerns you" };
  const person = { did: actor, name: actorName ?? "" };
  return (
    <li className={cn("flex gap-3 border-b px-4 py-3", !isRead && "bg-accent/50")}>
      <AvatarLink did={actor} />
      <div className="grid grow grid-cols-1 gap-2">
        <div className="flex flex-wrap items-center justify-between gap-2">
          <div className="grid">
            <NameLink did={actor} name={actorName} isStranger={REQUESTS.includes(kind)} />
            <p className="flex items-center gap-1.5 text-muted-foreground">
              {icon || <Icon className="size-4 text-primary" />}
              {text} {!isRead && <Badge>New</Badge>}
            </p>
          </div>
          {kind === NotificationKind.FOLLOW && <FollowButton person={person} />}
          {kind === NotificationKind.FRIEND_REQUEST && <FriendButton person={person} />}
        </div>
        {children}
      </div>
    </li>
  );
}

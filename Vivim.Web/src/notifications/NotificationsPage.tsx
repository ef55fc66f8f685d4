import { focusManager } from "@tanstack/react-query";
import { AtSign, Bell, Heart, type LucideIcon, MessageCircle, Repeat2, UserRoundPlus, UsersRound } from "lucide-react";
import { type ReactNode, useEffect, useSyncExternalStore } from "react";
import { Page } from "../app/Page.tsx";
import { type Notification, NotificationKind } from "../gen/vivim/v1/social_pb.js";
import { AvatarLink } from "../people/Avatar.tsx";
import { FollowButton } from "../people/FollowButton.tsx";
import { FriendButton } from "../people/FriendButton.tsx";
import { NameLink } from "../people/Name.tsx";
import { QuotedPost } from "../posts/QuotedPost.tsx";
import { Badge } from "../ui/badge.tsx";
import { cn } from "../ui/cn.ts";
import { EmptyState, LoadMore, QueryFallback } from "../ui/list.tsx";
import { toastError } from "../ui/toast.tsx";
import { markRead, useNotifications } from "./queries.ts";

const KINDS: Partial<Record<NotificationKind, { icon: LucideIcon; text: string }>> = {
  [NotificationKind.REPLY]: { icon: MessageCircle, text: "replied to you" },
  [NotificationKind.QUOTE]: { icon: Repeat2, text: "quoted your post" },
  [NotificationKind.MENTION]: { icon: AtSign, text: "mentioned you" },
  [NotificationKind.REACTION]: { icon: Heart, text: "reacted to your post" },
  [NotificationKind.FOLLOW]: { icon: UserRoundPlus, text: "followed you" },
  [NotificationKind.FRIEND_REQUEST]: { icon: UsersRound, text: "wants to be friends" },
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

  return (
    <Page title="Notifications">
      {notifications ? (
        <ul>
          {notifications.map((one) => (
            <Row key={one.cursor} notification={one} />
          ))}
        </ul>
      ) : (
        <QueryFallback query={query} />
      )}
      {notifications?.length === 0 && (
        <EmptyState icon={Bell} title="No notifications yet">
          Replies, mentions, reactions, follows and friend requests appear here.
        </EmptyState>
      )}
      <LoadMore query={query} />
    </Page>
  );
}

function Row({ notification: { kind, actor, actorName, post, isRead } }: { notification: Notification }): ReactNode {
  const { icon: Icon, text } = KINDS[kind] ?? { icon: Bell, text: "did something that concerns you" };
  const person = { did: actor, name: actorName };
  return (
    <li className={cn("flex gap-3 border-b px-4 py-3", !isRead && "bg-accent/50")}>
      <AvatarLink did={actor} />
      <div className="grid grow grid-cols-1 gap-2">
        <div className="flex flex-wrap items-center justify-between gap-2">
          <div className="grid">
            <NameLink {...person} />
            <p className="flex items-center gap-1.5 text-muted-foreground">
              <Icon
                className={cn("size-4", kind === NotificationKind.REACTION ? "fill-current text-like" : "text-primary")}
              />
              {text} {!isRead && <Badge>New</Badge>}
            </p>
          </div>
          {kind === NotificationKind.FOLLOW && <FollowButton person={person} />}
          {kind === NotificationKind.FRIEND_REQUEST && <FriendButton person={person} />}
        </div>
        {post && <QuotedPost id={post} />}
      </div>
    </li>
  );
}

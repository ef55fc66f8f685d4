import { NotificationKind } from "@vivim/client/protos/social_pb.js";
import {
  AtSign,
  Bell,
  Heart,
  type LucideIcon,
  MessageCircle,
  MessageSquareQuote,
  Repeat2,
  UserRoundPlus,
  UsersRound,
} from "lucide-react";
import type { ReactNode } from "react";
import { clock } from "../node/clock.ts";
import { AvatarLink } from "../people/Avatar.tsx";
import { FollowButton } from "../people/FollowButton.tsx";
import { FriendButton } from "../people/FriendButton.tsx";
import { NameLink } from "../people/Name.tsx";
import { formatAge, formatDateTime, pluralize } from "../text/format.ts";
import { excerpt } from "../text/plain.ts";
import { Badge } from "../ui/badge.tsx";
import { cn } from "../ui/cn.ts";

/** What a row shows of a public or a private notification. */
export type Cause = {
  kind: NotificationKind;
  actor: string;
  isRead: boolean;
  timeMs: bigint;
  actorName?: string;
  actorIsAgent?: boolean;
  emoji?: string;
  reposted?: string;
};

type Look = { icon: LucideIcon; text: string };

const KINDS: Partial<Record<NotificationKind, Look>> = {
  [NotificationKind.REPLY]: { icon: MessageCircle, text: "replied to you" },
  [NotificationKind.QUOTE]: { icon: MessageSquareQuote, text: "quoted your post" },
  [NotificationKind.MENTION]: { icon: AtSign, text: "mentioned you" },
  [NotificationKind.REACTION]: { icon: Heart, text: "reacted to your post" },
  [NotificationKind.FOLLOW]: { icon: UserRoundPlus, text: "followed you" },
  [NotificationKind.FRIEND_REQUEST]: { icon: UsersRound, text: "wants to be friends" },
  [NotificationKind.FRIEND_ACCEPTED]: { icon: UsersRound, text: "accepted your friend request" },
  [NotificationKind.CIRCLE_INVITATION]: { icon: UsersRound, text: "invited you to a circle" },
};
const REPOST: Look = { icon: Repeat2, text: "reposted your post" };
const UNKNOWN: Look = { icon: Bell, text: "did something that concerns you" };

const REQUESTS = [NotificationKind.FRIEND_REQUEST, NotificationKind.CIRCLE_INVITATION];
const MAX_EMOJI = 5;

/** Notifications of one kind, newest first, above what they are about. Several open into a list of the people. */
export function NotificationRow({ causes, children }: { causes: [Cause, ...Cause[]]; children: ReactNode }): ReactNode {
  const [first, ...others] = causes;
  const { icon: Icon, text } = first.reposted ? REPOST : (KINDS[first.kind] ?? UNKNOWN);
  const emoji = [...new Set(causes.flatMap((one) => one.emoji || []))].slice(0, MAX_EMOJI);
  return (
    <li data-person={first.actor} className={cn("flex gap-3 border-b px-4 py-3", !first.isRead && "bg-accent/50")}>
      <AvatarLink did={first.actor} />
      <div className="grid grow grid-cols-1 gap-2">
        <div className="flex flex-wrap items-center justify-between gap-2">
          <div className="grid">
            <div className="flex min-w-0 flex-wrap items-baseline gap-x-1">
              <NameLink
                did={first.actor}
                name={first.actorName}
                isAgent={first.actorIsAgent}
                isStranger={REQUESTS.includes(first.kind)}
              />
              {others.length > 0 && ` and ${pluralize(others.length, "other")}`}
            </div>
            <p className="flex flex-wrap items-center gap-x-1.5 text-muted-foreground">
              {emoji.length === 0 && <Icon className="size-4 text-primary" />}
              {emoji.map((one) => (
                <Emoji key={one} emoji={one} />
              ))}
              {text} <Age timeMs={first.timeMs} /> {!first.isRead && <Badge>New</Badge>}
            </p>
          </div>
          {others.length === 0 && <Answer cause={first} />}
        </div>
        {children}
        {others.length > 0 && <People causes={causes} />}
      </div>
    </li>
  );
}

function People({ causes }: { causes: Cause[] }): ReactNode {
  return (
    <details>
      <summary className="w-fit cursor-pointer text-sm font-medium text-primary">Show all {causes.length}</summary>
      {causes.map((one, index) => (
        <div key={index} data-person={one.actor} className="mt-2 flex items-center gap-2">
          <AvatarLink did={one.actor} className="size-7" />
          <NameLink did={one.actor} name={one.actorName} isAgent={one.actorIsAgent} />
          {one.emoji && <Emoji emoji={one.emoji} />}
          <Age timeMs={one.timeMs} />
          <span className="ms-auto">
            <Answer cause={one} />
          </span>
        </div>
      ))}
    </details>
  );
}

function Answer({ cause: { kind, actor, actorName = "" } }: { cause: Cause }): ReactNode {
  const person = { did: actor, name: actorName };
  if (kind === NotificationKind.FOLLOW) return <FollowButton person={person} />;
  return kind === NotificationKind.FRIEND_REQUEST && <FriendButton person={person} />;
}

/** The chain accepts any short text as a reaction. */
function Emoji({ emoji }: { emoji: string }): ReactNode {
  return <bdi className="overflow-hidden text-foreground">{excerpt(emoji, 2)}</bdi>;
}

/** A node that has dropped the block gives no time. */
function Age({ timeMs }: { timeMs: bigint }): ReactNode {
  if (timeMs === 0n) return null;
  return (
    <time
      dateTime={new Date(Number(timeMs)).toISOString()}
      title={formatDateTime(timeMs)}
      className="shrink-0 text-sm text-muted-foreground"
    >
      · {formatAge(Number(timeMs), clock.toNodeTime(Date.now()))}
    </time>
  );
}

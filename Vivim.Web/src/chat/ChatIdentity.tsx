// The picture and the name of a chat. Anybody can take any name, so the start of an id always stands beside it.
import { type LucideIcon, Sparkles, UsersRound } from "lucide-react";
import type { ReactNode } from "react";
import type { Roster } from "../gen/vivim/v1/circle_pb.js";
import { getShownName } from "../messages/circles/roster.ts";
import { findCircle } from "../messages/events/conversation.ts";
import { Avatar } from "../people/Avatar.tsx";
import { Name } from "../people/Name.tsx";
import { excerpt, formatName, isolate } from "../text/plain.ts";
import { Badge } from "../ui/badge.tsx";

const SHORT_ID_LENGTH = 8;

/** A round icon in the place of an avatar. */
export function ChatIcon({ icon: Icon }: { icon: LucideIcon }): ReactNode {
  return (
    <span className="flex size-10 shrink-0 items-center justify-center rounded-full bg-accent text-primary">
      <Icon className="size-5" />
    </span>
  );
}

/** A person's avatar, or the icon of a circle. */
export function ConversationIcon({ id }: { id: string }): ReactNode {
  return findCircle(id) ? <ChatIcon icon={UsersRound} /> : <Avatar did={id} className="size-10" />;
}

/** A person's name, or a circle's. */
export function ConversationName({ id, roster }: { id: string; roster: Roster | undefined }): ReactNode {
  const circle = findCircle(id);
  if (!circle) return <Name did={id} />;
  return (
    <span className="flex min-w-0 items-baseline gap-1.5">
      <bdi className="truncate font-semibold">{formatName(getShownName(roster) || "Circle")}</bdi>{" "}
      <span className="shrink-0 text-xs text-muted-foreground">{circle.slice(0, SHORT_ID_LENGTH)}</span>
    </span>
  );
}

/** A circle's name as plain text. */
export function formatCircle(roster: Pick<Roster, "circle" | "name" | "terms"> | undefined): string {
  return `${isolate(formatName(getShownName(roster)))} (${roster?.circle.slice(0, SHORT_ID_LENGTH)})`;
}

/** Marks what an AI has written. The sender chooses its name. */
export function AiBadge({ name }: { name?: string }): ReactNode {
  return (
    <Badge variant="warning" className="max-w-full">
      <Sparkles className="shrink-0" />
      AI{name && <bdi className="truncate font-normal">{excerpt(name, 40)}</bdi>}
    </Badge>
  );
}

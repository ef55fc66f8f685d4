// The picture and the name of a chat. Anybody can take any name, so a chat's header and a request also show its id.
import { type LucideIcon, Sparkles, UsersRound } from "lucide-react";
import type { ReactNode } from "react";
import type { Roster } from "../gen/vivim/v1/circle_pb.js";
import { getShownName } from "../messages/circles/roster.ts";
import { findCircle } from "../messages/events/conversation.ts";
import { Avatar } from "../people/Avatar.tsx";
import { useAppearance } from "../people/appearance.ts";
import { excerpt, formatName, formatPerson, isolate, shortDid } from "../text/plain.ts";
import { Badge } from "../ui/badge.tsx";
import { cn } from "../ui/cn.ts";

const SHORT_ID_LENGTH = 8;

/** A round icon in the place of an avatar. */
export function ChatIcon({ icon: Icon, className }: { icon: LucideIcon; className?: string }): ReactNode {
  return (
    <span
      className={cn("flex size-10 shrink-0 items-center justify-center rounded-full bg-accent text-primary", className)}
    >
      <Icon className="size-5" />
    </span>
  );
}

/** A person's avatar, or the icon of a circle. */
export function ConversationIcon({ id, className = "size-10" }: { id: string; className?: string }): ReactNode {
  return findCircle(id) ? (
    <ChatIcon icon={UsersRound} className={className} />
  ) : (
    <Avatar did={id} className={className} />
  );
}

/** A person's name, or a circle's. */
export function ConversationName({ id, roster }: { id: string; roster: Roster | undefined }): ReactNode {
  return findCircle(id) ? <bdi>{formatName(getShownName(roster) || "Circle")}</bdi> : <PersonName did={id} />;
}

/** A person's name alone. Their short DID stands in for one that is empty or not loaded. */
export function PersonName({ did }: { did: string }): ReactNode {
  const name = useAppearance(did)?.name;
  return <bdi title={did}>{name ? formatName(name) : shortDid(did)}</bdi>;
}

/** A person's name with their short DID, for a question about them. */
export function usePersonLabel(did: string): string {
  return formatPerson({ did, name: useAppearance(did)?.name ?? "" });
}

/** The start of a person's or a circle's id. */
export function formatShortId(conversation: string): string {
  return findCircle(conversation)?.slice(0, SHORT_ID_LENGTH) ?? shortDid(conversation);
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

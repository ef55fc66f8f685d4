// The picture and the name of a chat.
import { getShownName } from "@vivim/client/internal/messages/circles/roster.ts";
import { findCircle } from "@vivim/client/internal/messages/events/conversation.ts";
import type { Roster } from "@vivim/client/protos/circle_pb.js";
import { type LucideIcon, Sparkles, UsersRound } from "lucide-react";
import type { ReactNode } from "react";
import { Avatar } from "../people/Avatar.tsx";
import { PersonId } from "../people/PersonId.tsx";
import { useAppearance } from "../people/appearance.ts";
import { formatPerson } from "../people/known-names.ts";
import { getSkeleton } from "../people/namesakes.ts";
import { excerpt, formatName, isolate, shortDid } from "../text/plain.ts";
import { Badge } from "../ui/badge.tsx";
import { cn } from "../ui/cn.ts";
import { useConversations } from "./queries.ts";

type IdProps = { id: string; isRequest?: boolean };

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

/** A person's name, or a circle's. `ConversationId` belongs below it, where a long name cannot push it out of sight. */
export function ConversationName({ id, roster }: { id: string; roster: Roster | undefined }): ReactNode {
  return findCircle(id) ? <bdi>{formatName(getShownName(roster) || "Circle")}</bdi> : <BareName did={id} />;
}

/** The id of a request, or of a chat whose name could be confused. */
export function ConversationId({ id, isRequest }: IdProps): ReactNode {
  return findCircle(id) ? <CircleId id={id} isRequest={isRequest} /> : <PersonId did={id} isStranger={isRequest} />;
}

function CircleId({ id, isRequest }: IdProps): ReactNode {
  const circles = useConversations().data?.filter((one) => findCircle(one.id) && !one.isDeleted) ?? [];
  const looks = new Map(circles.map((one) => [one.id, getSkeleton(getShownName(one.roster))]));
  const hasNamesake = [...looks].some(([other, look]) => other !== id && look === looks.get(id));
  if (!isRequest && !hasNamesake) return null;
  return <span className="text-xs text-muted-foreground">{findCircle(id)?.slice(0, SHORT_ID_LENGTH)}</span>;
}

/** A person's name within a line, with an id if it needs one. */
export function PersonName({ did }: { did: string }): ReactNode {
  return (
    <>
      <BareName did={did} />
      <PersonId did={did} />
    </>
  );
}

/** Offline, the name may never load. */
function BareName({ did }: { did: string }): ReactNode {
  const name = useAppearance(did)?.name;
  return <bdi title={did}>{name === undefined ? shortDid(did) : formatName(name)}</bdi>;
}

/** A person's name as plain text, for a sentence about them. */
export function usePersonLabel(did: string): string {
  return formatPerson({ did, name: useAppearance(did)?.name ?? "" });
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

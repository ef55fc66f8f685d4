// What stands around the body of a message or a private post.
import type { MessageReaction } from "@vivim/client/protos/message_pb.js";
import { Reply } from "lucide-react";
import type { ReactNode } from "react";
import { Link } from "wouter";
import { requireSession } from "../../device/device.ts";
import { excerpt } from "../../text/plain.ts";
import { cn } from "../../ui/cn.ts";
import { PersonName } from "../ChatIdentity.tsx";
import { getMessageHref } from "../address.ts";
import { useMessage } from "../queries.ts";
import { describeMessage } from "./describe.ts";

/** The answered message, in one line. */
export function Parent({ id }: { id: string }): ReactNode {
  const { data: parent } = useMessage(id);
  return (
    <p className="mb-1 flex items-center gap-1 text-sm text-muted-foreground">
      <Reply role="img" aria-label="In reply to" className="size-3.5 shrink-0" />
      <bdi className="truncate">{parent ? describeMessage(parent) : "An earlier message"}</bdi>
    </p>
  );
}

/** The answered message within a bubble. If it is in the same conversation, it leads there. */
export function Quote({ id, conversation }: { id: string; conversation: string }): ReactNode {
  const { data: parent } = useMessage(id);
  const classes = "my-1 block rounded-lg border-s-3 border-primary bg-background/60 px-2 py-1 text-sm";
  const quote = (
    <>
      <span className="sr-only">In reply to </span>
      {parent && (
        <span className="block truncate text-xs font-semibold">
          {parent.sender === requireSession().did ? "You" : <PersonName did={parent.sender} />}{" "}
        </span>
      )}
      <bdi className="block truncate text-muted-foreground">
        {parent ? describeMessage(parent) : "An earlier message"}
      </bdi>
    </>
  );
  if (parent?.conversation !== conversation) return <p className={classes}>{quote}</p>;
  return (
    <Link href={getMessageHref(parent)} replace className={classes}>
      {quote}
    </Link>
  );
}

/** How many have reacted with each emoji. */
export function ReactionCounts({
  reactions,
  className,
}: {
  reactions: MessageReaction[];
  className?: string;
}): ReactNode {
  if (reactions.length === 0) return null;
  return (
    <ul aria-label="Reactions" className={cn("flex flex-wrap gap-1 text-sm", className)}>
      {[...Map.groupBy(reactions, ({ emoji }) => emoji)].map(([emoji, { length }]) => (
        <li key={emoji} className="overflow-hidden rounded-full border bg-background px-1.5">
          <bdi>{excerpt(emoji, 4)}</bdi> {length}
        </li>
      ))}
    </ul>
  );
}

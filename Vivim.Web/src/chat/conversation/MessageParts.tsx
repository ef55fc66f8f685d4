// What stands around the body of a message or a private post.
import { Reply } from "lucide-react";
import type { ReactNode } from "react";
import type { MessageReaction } from "../../gen/vivim/v1/message_pb.js";
import { excerpt } from "../../text/plain.ts";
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

/** How many have reacted with each emoji. */
export function ReactionCounts({ reactions }: { reactions: MessageReaction[] }): ReactNode {
  if (reactions.length === 0) return null;
  return (
    <ul aria-label="Reactions" className="flex flex-wrap gap-1 text-sm">
      {[...Map.groupBy(reactions, ({ emoji }) => emoji)].map(([emoji, { length }]) => (
        <li key={emoji} className="overflow-hidden rounded-full border px-2">
          <bdi>{excerpt(emoji, 4)}</bdi> {length}
        </li>
      ))}
    </ul>
  );
}

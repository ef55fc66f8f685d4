import { isOfFriends } from "@vivim/client/internal/messages/events/conversation.ts";
import type { PrivateNotification } from "@vivim/client/internal/messages/notifications.ts";
import { NotificationKind } from "@vivim/client/protos/social_pb.js";
import { Lock } from "lucide-react";
import type { ReactNode } from "react";
import { Link } from "wouter";
import { getChatHref } from "../chat/address.ts";
import { formatCircle } from "../chat/ChatIdentity.tsx";
import { describeMessage } from "../chat/conversation/describe.ts";
import { useConversations } from "../chat/queries.ts";
import { getCachedName } from "../people/queries.ts";
import { decodeMentions } from "../text/mentions.ts";

/** The message or the circle that a private notification is about, as a link to where it stands. */
export default function PrivateSubject({ kind, message }: Pick<PrivateNotification, "kind" | "message">): ReactNode {
  const { conversation, sender, content } = message;
  const roster = useConversations().data?.find(({ id }) => id === conversation)?.roster;
  const { text } = decodeMentions(content.text, getCachedName);
  return (
    <Link
      href={isOfFriends(conversation) ? `/profile/${sender}` : getChatHref(conversation)}
      className="flex items-center gap-2 rounded-xl border px-3 py-2"
    >
      <Lock role="img" aria-label="Private" className="size-4 shrink-0 text-muted-foreground" />
      <bdi className="truncate">
        {kind === NotificationKind.CIRCLE_INVITATION
          ? roster && formatCircle(roster)
          : describeMessage({ ...message, content: { ...content, text } })}
      </bdi>
    </Link>
  );
}

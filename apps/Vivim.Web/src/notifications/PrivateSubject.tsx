import { Lock } from "lucide-react";
import type { ReactNode } from "react";
import { Link } from "wouter";
import { getChatHref } from "../chat/address.ts";
import { formatCircle } from "../chat/ChatIdentity.tsx";
import { describeMessage } from "../chat/conversation/describe.ts";
import { useConversations, useMessage } from "../chat/queries.ts";

/** The reply or the circle that a private notification is about, as a link to its chat. */
export default function PrivateSubject({ id }: { id: string }): ReactNode {
  const message = useMessage(id).data;
  const chat = useConversations().data?.find((one) => one.id === message?.conversation);
  if (!message || !chat) return null;
  return (
    <Link href={getChatHref(chat.id)} className="flex items-center gap-2 rounded-xl border px-3 py-2">
      <Lock role="img" aria-label="Private" className="size-4 shrink-0 text-muted-foreground" />
      <bdi className="truncate">{message.replyTo ? describeMessage(message) : formatCircle(chat.roster)}</bdi>
    </Link>
  );
}

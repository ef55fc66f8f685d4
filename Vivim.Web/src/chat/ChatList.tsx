import { Sparkles } from "lucide-react";
import type { ReactNode } from "react";
import { Link } from "wouter";
import { CircleRole } from "../gen/vivim/v1/circle_pb.js";
import type { Conversation } from "../messages/history.ts";
import { formatAge } from "../text/format.ts";
import { excerpt } from "../text/plain.ts";
import { Badge } from "../ui/badge.tsx";
import { cn } from "../ui/cn.ts";
import { ASSISTANT, getChatHref, ofThread } from "./address.ts";
import { useThreads } from "./assistant/threads.ts";
import { ChatIcon, ConversationIcon, ConversationName } from "./ChatIdentity.tsx";
import { describeMessage } from "./conversation/describe.ts";
import { useConversations } from "./queries.ts";

type Row = { target: string; icon: ReactNode; name: ReactNode; preview: string; timeMs?: number; isUnread?: boolean };

/** All chats by their last message. Strangers and invitations wait in a list of their own. */
export function ChatList({ current }: { current: string }): ReactNode {
  const conversations = useConversations().data ?? [];
  const threads = useThreads().data ?? [];
  const icon = <ChatIcon icon={Sparkles} />;
  const rows: Row[] = [
    ...conversations.filter(({ isRequest }) => !isRequest).map(toRow),
    ...threads.map(({ id, title, updatedMs }) => ({
      target: ofThread(id),
      icon,
      name: <AssistantName />,
      preview: excerpt(title),
      timeMs: Number(updatedMs),
    })),
  ].sort((a, b) => (b.timeMs ?? 0) - (a.timeMs ?? 0));
  const requests = conversations.filter(({ isRequest }) => isRequest).map(toRow);
  const start: Row = { target: ASSISTANT, icon, name: <AssistantName />, preview: "Start a new thread" };
  return (
    <>
      <Rows label="Your chats" rows={[start, ...rows]} current={current} />
      {requests.length > 0 && (
        <>
          <h2 className="border-t px-4 pt-3 pb-1 text-sm font-semibold text-muted-foreground">Requests</h2>
          <Rows label="Requests" rows={requests} current={current} />
        </>
      )}
    </>
  );
}

function toRow({ id, roster, role, last, isUnread }: Conversation): Row {
  const state =
    role === CircleRole.INVITED ? "You are invited" : role === CircleRole.UNSPECIFIED ? "You are no member" : "";
  return {
    target: id,
    icon: <ConversationIcon id={id} />,
    name: <ConversationName id={id} roster={roster} />,
    preview: state || (last ? describeMessage(last) : "No messages"),
    timeMs: last && Number(last.sequence / 1_000n),
    isUnread,
  };
}

function AssistantName(): ReactNode {
  return (
    <span className="flex items-center gap-1.5 font-semibold">
      Assistant <Badge variant="secondary">AI</Badge>
    </span>
  );
}

function Rows({ label, rows, current }: { label: string; rows: Row[]; current: string }): ReactNode {
  return (
    <ul aria-label={label}>
      {rows.map(({ target, icon, name, preview, timeMs, isUnread }) => (
        <li key={target}>
          <Link
            href={getChatHref(target)}
            aria-current={target === current ? "page" : undefined}
            className="flex items-center gap-3 px-4 py-2.5 -outline-offset-2 hover:bg-muted/60 aria-[current]:bg-muted"
          >
            {icon}
            <span className="grid min-w-0 grow grid-cols-1">
              {name}
              <span className="flex items-center gap-2 text-sm text-muted-foreground">
                <bdi className={cn("grow truncate", isUnread && "font-semibold text-foreground")}>{preview}</bdi>
                {timeMs !== undefined && <span className="shrink-0 text-xs">{formatAge(timeMs, Date.now())}</span>}
                {isUnread && (
                  <span role="img" aria-label="unread" className="size-2.5 shrink-0 rounded-full bg-primary" />
                )}
              </span>
            </span>
          </Link>
        </li>
      ))}
    </ul>
  );
}

import { useQuery } from "@tanstack/react-query";
import { findCircle } from "@vivim/client/internal/messages/events/conversation.ts";
import { dropErasedMembers } from "@vivim/client/internal/messages/operations.ts";
import { CircleRole } from "@vivim/client/protos/circle_pb.js";
import { BellOff, Lock, Timer } from "lucide-react";
import { type ReactNode, useState } from "react";
import { Link } from "wouter";
import { requireSession } from "../../device/device.ts";
import { useStore } from "../../device/store.ts";
import { getMessageDevice } from "../../messages/device.ts";
import { connection } from "../../node/chain.ts";
import { formatDuration, pluralize } from "../../text/format.ts";
import { AiBadge, ConversationIcon, ConversationId, ConversationName } from "../ChatIdentity.tsx";
import { useAgents } from "../queries.ts";
import { CallButtons } from "./CallButtons.tsx";
import { type Chat, ConversationMenu } from "./ConversationMenu.tsx";
import { MembersDialog } from "./MembersDialog.tsx";

const ERASURE_CHECK_MS = 3_600_000;

/** The name of a conversation, the AIs in it, and what the user can do with it. */
export function ConversationHeader({ chat }: { chat: Chat }): ReactNode {
  const { id, conversation, settings, canWrite } = chat;
  const roster = conversation?.roster;
  const [showsMembers, setShowsMembers] = useState(false);
  const isDown = useStore(connection) === "down";
  const circle = findCircle(id);
  const { data: erased = [] } = useQuery({
    queryKey: ["erased-members", circle],
    queryFn: () => dropErasedMembers(getMessageDevice(), roster?.circle ?? ""),
    enabled: !!circle && roster !== undefined,
    staleTime: ERASURE_CHECK_MS,
  });
  const members = circle
    ? (roster?.members ?? []).filter(({ person }) => !erased.includes(person))
    : [requireSession().did, id].map((person) => ({ person, role: CircleRole.MEMBER }));
  const joined = members.filter(({ role }) => role >= CircleRole.MEMBER).map(({ person }) => person);
  const agents = useAgents(joined).data ?? [];
  const name = <ConversationName id={id} roster={roster} />;
  return (
    <>
      <div className="shrink-0 max-[23rem]:hidden">
        <ConversationIcon id={id} className="size-9" />
      </div>
      <div className="min-w-0 grow">
        <div className="flex items-center gap-1.5 text-xs whitespace-nowrap text-muted-foreground">
          <h2 className="truncate text-body font-semibold text-foreground">
            {circle ? name : <Link href={`/profile/${id}`}>{name}</Link>}
          </h2>
          {settings?.isMuted && <BellOff role="img" aria-label="Muted" className="size-3.5 shrink-0" />}
          {!!settings?.timerS && (
            <span className="flex items-center gap-0.5">
              <Timer role="img" aria-label="Your messages expire after" className="size-3.5" />
              {formatDuration(settings.timerS)}
            </span>
          )}
        </div>
        <p className="flex items-center gap-1 text-xs text-muted-foreground">
          <Lock className="size-3 shrink-0" />
          <span className="min-w-0 truncate has-[bdi]:whitespace-normal">
            {isDown && <span className="font-semibold text-warning sm:hidden">Offline · </span>}
            {/* A narrow screen has room for only one of them. */}
            <span className="not-last:after:content-['_·_'] max-lg:not-last:sr-only">End-to-end encrypted</span>
            {circle && <span className="not-last:after:content-['_·_']">{pluralize(joined.length, "member")}</span>}
            <ConversationId id={id} isRequest={conversation?.isRequest} />
          </span>
        </p>
      </div>
      {agents.length > 0 && (
        <button type="button" className="shrink-0 py-1" onClick={() => setShowsMembers(true)}>
          <AiBadge name={pluralize(agents.length, "member")} />
        </button>
      )}
      <div className="-me-2 flex shrink-0">
        {canWrite && joined.length > 1 && <CallButtons conversation={id} />}
        <ConversationMenu chat={chat} onMembers={() => setShowsMembers(true)} />
      </div>
      {showsMembers && (
        <MembersDialog
          roster={circle ? roster : undefined}
          members={members}
          agents={agents}
          onClose={() => setShowsMembers(false)}
        />
      )}
    </>
  );
}

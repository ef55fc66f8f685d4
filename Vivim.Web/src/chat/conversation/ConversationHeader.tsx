import {
  Ellipsis,
  House,
  Languages,
  ListChecks,
  Lock,
  LogOut,
  Pencil,
  Share2,
  Sparkles,
  TextQuote,
  UsersRound,
} from "lucide-react";
import { type ReactNode, useState } from "react";
import { requireSession } from "../../device/device.ts";
import { CircleRole, type Roster, RosterAction } from "../../gen/vivim/v1/circle_pb.js";
import { findCircle } from "../../messages/events/conversation.ts";
import type { Conversation } from "../../messages/history.ts";
import { changeCircle, moveCircle } from "../../messages/operations.ts";
import { pluralize } from "../../text/format.ts";
import { Button } from "../../ui/button.tsx";
import { ConfirmDialog } from "../../ui/confirm-dialog.tsx";
import { DropdownMenu, DropdownMenuItem } from "../../ui/dropdown-menu.tsx";
import { toast } from "../../ui/toast.tsx";
import { AiBadge, ConversationIcon, ConversationName } from "../ChatIdentity.tsx";
import { PollDialog } from "../PollDialog.tsx";
import { useAgents } from "../queries.ts";
import { ShareDialog } from "../ShareDialog.tsx";
import { shareOrAsk } from "../sharing.ts";
import { CallButtons } from "./CallButtons.tsx";
import { HandOverDialog } from "./HandOverDialog.tsx";
import { MembersDialog } from "./MembersDialog.tsx";
import { RenameDialog } from "./RenameDialog.tsx";

const ITEMS = [
  { dialog: "members", label: "Members", icon: UsersRound, needsMembership: false },
  { dialog: "poll", label: "Start a poll", icon: ListChecks, needsMembership: true },
  { dialog: "share", label: "Share to a circle", icon: Share2, needsMembership: true },
  { dialog: "summarize", label: "Summarize", icon: TextQuote, needsMembership: false },
  { dialog: "answer", label: "Ask the AI here", icon: Sparkles, needsMembership: true },
  { dialog: "translate", label: "Translate", icon: Languages, needsMembership: false },
] as const;

type Props = { id: string; conversation: Conversation | undefined; canWrite: boolean };

/** The name of a conversation, the AIs in it, and what the user can do with it. */
export function ConversationHeader({ id, conversation, canWrite }: Props): ReactNode {
  const { roster, role: own = CircleRole.UNSPECIFIED, isOwner } = conversation ?? {};
  const [dialog, setDialog] = useState<(typeof ITEMS)[number]["dialog"] | "rename" | "move" | "leave">();
  const onClose = () => setDialog(undefined);
  const circle = findCircle(id);
  const members = circle
    ? (roster?.members ?? [])
    : [requireSession().did, id].map((person) => ({ person, role: CircleRole.MEMBER }));
  const joined = members.filter(({ role }) => role >= CircleRole.MEMBER).map(({ person }) => person);
  const agents = useAgents(joined).data ?? [];

  async function share(target: Roster): Promise<void> {
    toast((await shareOrAsk(id, target)) ? "The conversation is shared." : "The others are asked in a poll.");
  }

  const trigger = (
    <Button variant="ghost" size="icon" aria-label="Conversation options">
      <Ellipsis />
    </Button>
  );
  return (
    <>
      {/* A phone needs the room for the name. */}
      <div className="shrink-0 max-sm:hidden">
        <ConversationIcon id={id} />
      </div>
      <div className="min-w-0 grow">
        <h2>
          <ConversationName id={id} roster={roster} />
        </h2>
        <p className="flex items-center gap-1 text-xs text-muted-foreground">
          <Lock className="size-3 shrink-0" />
          <span className="truncate">End-to-end encrypted{circle && ` · ${pluralize(joined.length, "member")}`}</span>
        </p>
      </div>
      {agents.length > 0 && (
        <button type="button" className="shrink-0 py-1" onClick={() => setDialog("members")}>
          <AiBadge name={pluralize(agents.length, "member")} />
        </button>
      )}
      {canWrite && joined.length > 1 && <CallButtons conversation={id} />}
      <DropdownMenu trigger={trigger}>
        {ITEMS.filter(({ needsMembership }) => canWrite || !needsMembership).map(
          ({ dialog: name, label, icon: Icon }) => (
            <DropdownMenuItem key={name} onSelect={() => setDialog(name)}>
              <Icon />
              {label}
            </DropdownMenuItem>
          ),
        )}
        {canWrite && own >= CircleRole.ADMIN && (
          <DropdownMenuItem onSelect={() => setDialog("rename")}>
            <Pencil />
            Rename the circle
          </DropdownMenuItem>
        )}
        {isOwner && (
          <DropdownMenuItem onSelect={() => setDialog("move")}>
            <House />
            Move the circle here
          </DropdownMenuItem>
        )}
        {circle && own >= CircleRole.MEMBER && (
          <DropdownMenuItem onSelect={() => setDialog("leave")}>
            <LogOut />
            Leave the circle
          </DropdownMenuItem>
        )}
      </DropdownMenu>
      {dialog === "members" && (
        <MembersDialog roster={circle ? roster : undefined} members={members} agents={agents} onClose={onClose} />
      )}
      {dialog === "poll" && <PollDialog conversation={id} onClose={onClose} />}
      {dialog === "share" && (
        <ShareDialog
          source={id}
          description="The others are asked first. Only the messages of those who allow it are shared."
          onShare={share}
          onClose={onClose}
        />
      )}
      {(dialog === "summarize" || dialog === "answer" || dialog === "translate") && (
        <HandOverDialog conversation={id} task={dialog} onClose={onClose} />
      )}
      {dialog === "rename" && roster && <RenameDialog roster={roster} onClose={onClose} />}
      {dialog === "move" && circle && (
        <ConfirmDialog
          title="Move this circle to your operator?"
          description="It goes on here under a new id, also if its own operator is gone. Its members follow when they are next online, and keep its history. Older apps show an invitation."
          confirmLabel="Move"
          confirmVariant="default"
          onConfirm={() => moveCircle(circle)}
          onClose={onClose}
        />
      )}
      {dialog === "leave" && circle && (
        <ConfirmDialog
          title="Leave this circle?"
          description="You keep its messages so far, and get no further ones."
          confirmLabel="Leave"
          onConfirm={() => changeCircle(circle, { action: RosterAction.LEAVE })}
          onClose={onClose}
        />
      )}
    </>
  );
}

import { findCircle } from "@vivim/client/internal/messages/events/conversation.ts";
import type { Message } from "@vivim/client/internal/messages/events/view.ts";
import type { ChatSettings, Conversation } from "@vivim/client/internal/messages/history.ts";
import { moveCircle } from "@vivim/client/internal/messages/operations.ts";
import { CircleRole, type Roster } from "@vivim/client/protos/circle_pb.js";
import {
  Archive,
  ArchiveRestore,
  Ban,
  Bell,
  BellOff,
  Ellipsis,
  Flag,
  House,
  Languages,
  ListChecks,
  LogOut,
  type LucideIcon,
  Pencil,
  Search,
  Share2,
  Sparkles,
  TextQuote,
  Timer,
  Trash2,
  UsersRound,
} from "lucide-react";
import { type ReactNode, useState } from "react";
import { navigate } from "wouter/use-browser-location";
import { getMessageDevice } from "../../messages/device.ts";
import { setMuted } from "../../messages/mutes.ts";
import { requestSync } from "../../sync/background.ts";
import { setArchived } from "../../sync/chats.ts";
import { useAct } from "../../ui/act.ts";
import { Button } from "../../ui/button.tsx";
import { ConfirmDialog } from "../../ui/confirm-dialog.tsx";
import { DropdownMenu, DropdownMenuItem, DropdownMenuSeparator } from "../../ui/dropdown-menu.tsx";
import { toast, toastError } from "../../ui/toast.tsx";
import { PollDialog } from "../PollDialog.tsx";
import { ShareDialog } from "../ShareDialog.tsx";
import { ReportPersonDialog } from "../report/ReportPersonDialog.tsx";
import { shareOrAsk } from "../sharing.ts";
import { HandOverDialog, type Task } from "./HandOverDialog.tsx";
import { RenameDialog } from "./RenameDialog.tsx";
import { SearchDialog } from "./SearchDialog.tsx";
import { TimerDialog } from "./TimerDialog.tsx";
import { BlockDialog, DeleteDialog, LeaveDialog, unblockContact } from "./dialogs.tsx";

/** An open chat. It has no `conversation` before its first message, or while it is blocked or declined. */
export type Chat = {
  id: string;
  conversation: Conversation | undefined;
  settings: ChatSettings | undefined;
  canWrite: boolean;
  /** The other person, or whoever has invited the user to the circle. */
  contact: string | undefined;
  /** The contact's last message that a report can show. */
  evidence: Message | undefined;
};

type DialogName =
  Task | "search" | "timer" | "poll" | "share" | "rename" | "move" | "leave" | "delete" | "block" | "report";

/** An item opens a dialog, or acts at once. */
type Item = [label: string, icon: LucideIcon, action: DialogName | (() => unknown)];

/** What the user can do with a conversation. */
export function ConversationMenu({ chat, onMembers }: { chat: Chat; onMembers: () => void }): ReactNode {
  const [dialog, setDialog] = useState<DialogName>();
  const step = useAct({
    mutationFn: async ({ action }: { label: string; action: () => unknown }) => action(),
    getSubject: ({ label }) => label,
    onError: toastError,
  });

  function choose([label, , action]: Item): void {
    if (typeof action === "string") setDialog(action);
    else step.mutate({ label, action });
  }

  const trigger = (
    <Button variant="ghost" size="icon" aria-label="Conversation options">
      <Ellipsis />
    </Button>
  );
  return (
    <>
      <DropdownMenu trigger={trigger}>
        {listItems(chat, onMembers).map((items, index) => (
          <div key={index} role="group">
            {index > 0 && <DropdownMenuSeparator />}
            {items.map((item) => {
              const [label, Icon] = item;
              return (
                <DropdownMenuItem key={label} className="py-2" onSelect={() => choose(item)}>
                  <Icon />
                  {label}
                </DropdownMenuItem>
              );
            })}
          </div>
        ))}
      </DropdownMenu>
      {dialog && <OpenDialog name={dialog} chat={chat} onClose={() => setDialog(undefined)} />}
    </>
  );
}

function listItems({ id, conversation, settings, canWrite, contact }: Chat, onMembers: () => void): Item[][] {
  const { role = CircleRole.UNSPECIFIED, isOwner, isArchived } = conversation ?? {};
  const { isMuted, isBlocked } = settings ?? {};

  async function archive(): Promise<void> {
    await setArchived(id, !isArchived);
    void requestSync();
    if (isArchived) return;
    toast("The chat is archived until its next message.");
    navigate("/chat");
  }

  const groups: (Item | false | "" | undefined)[][] = [
    [
      ["Search", Search, "search"],
      ["Members", UsersRound, onMembers],
      isMuted ? ["Unmute", Bell, () => setMuted(id, false)] : ["Mute", BellOff, () => setMuted(id, true)],
      canWrite && ["Disappearing messages", Timer, "timer"],
      canWrite && role >= CircleRole.ADMIN && ["Rename the circle", Pencil, "rename"],
      isOwner && ["Move the circle here", House, "move"],
    ],
    [
      canWrite && ["Start a poll", ListChecks, "poll"],
      canWrite && ["Share to a circle", Share2, "share"],
      ["Summarize", TextQuote, "summarize"],
      canWrite && ["Ask the AI here", Sparkles, "answer"],
      ["Translate", Languages, "translate"],
    ],
    [
      conversation && (isArchived ? ["Unarchive", ArchiveRestore, archive] : ["Archive", Archive, archive]),
      ["Delete chat", Trash2, "delete"],
      findCircle(id) && role >= CircleRole.MEMBER && ["Leave the circle", LogOut, "leave"],
      contact && (isBlocked ? ["Unblock", Ban, () => unblockContact(contact)] : ["Block", Ban, "block"]),
      contact && ["Report", Flag, "report"],
    ],
  ];
  return groups.map((items) => items.filter((item) => !!item));
}

function OpenDialog({ name, chat, onClose }: { name: DialogName; chat: Chat; onClose: () => void }): ReactNode {
  const { id, conversation, settings, canWrite, contact, evidence } = chat;
  const roster = conversation?.roster;

  async function share(target: Roster): Promise<void> {
    toast((await shareOrAsk(id, target)) ? "The conversation is shared." : "The others are asked in a poll.");
  }

  switch (name) {
    case "search":
      return <SearchDialog id={id} onClose={onClose} />;
    case "timer":
      return <TimerDialog id={id} timerS={settings?.timerS ?? 0} onClose={onClose} />;
    case "poll":
      return <PollDialog conversation={id} onClose={onClose} />;
    case "share":
      return (
        <ShareDialog
          source={id}
          description="The others are asked first. Only the messages of those who allow it are shared."
          onShare={share}
          onClose={onClose}
        />
      );
    case "rename":
      return roster && <RenameDialog roster={roster} onClose={onClose} />;
    case "move":
      return (
        <ConfirmDialog
          title="Move this circle to your operator?"
          description="It goes on here under a new id, also if its own operator is gone. Its members follow when they are next online, and keep its history."
          confirmLabel="Move"
          confirmVariant="default"
          onConfirm={() => moveCircle(getMessageDevice(), findCircle(id) ?? "")}
          onClose={onClose}
        />
      );
    case "leave":
      return roster && <LeaveDialog roster={roster} onClose={onClose} />;
    case "delete":
      return <DeleteDialog id={id} isMember={canWrite && findCircle(id) !== undefined} onClose={onClose} />;
    case "block":
      return contact && <BlockDialog person={contact} onClose={onClose} />;
    case "report":
      return contact && <ReportPersonDialog person={contact} message={evidence} onClose={onClose} />;
    default:
      return <HandOverDialog conversation={id} task={name} onClose={onClose} />;
  }
}

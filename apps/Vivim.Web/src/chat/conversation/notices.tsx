// What stands between a conversation's messages and its composer.
import { SHUT_OUT } from "@vivim/client/internal/messages/circles/roster-writer.ts";
import { findCircle } from "@vivim/client/internal/messages/events/conversation.ts";
import type { Conversation } from "@vivim/client/internal/messages/history.ts";
import { answerContact, changeCircle } from "@vivim/client/internal/messages/operations.ts";
import { CircleRole, type Roster, RosterAction } from "@vivim/client/protos/circle_pb.js";
import { X } from "lucide-react";
import { type ReactNode, useState } from "react";
import { getMessageDevice } from "../../messages/device.ts";
import { Mention } from "../../people/Name.tsx";
import { pluralize } from "../../text/format.ts";
import { useAct } from "../../ui/act.ts";
import { Alert, ErrorAlert } from "../../ui/alert.tsx";
import { Button } from "../../ui/button.tsx";
import { PersonName } from "../ChatIdentity.tsx";
import { ReportPersonDialog } from "../report/ReportPersonDialog.tsx";
import type { Chat } from "./ConversationMenu.tsx";
import { BlockDialog, DeclineDialog, unblockContact } from "./dialogs.tsx";

/** A line or a box that the user can close. */
export function Closable({
  label,
  onClose,
  children,
}: {
  label: string;
  onClose: () => unknown;
  children: ReactNode;
}): ReactNode {
  return (
    <div className="flex items-start gap-2 rounded-xl bg-muted ps-3 text-sm">
      <div className="min-w-0 grow self-center py-1.5">{children}</div>
      <Button variant="ghost" size="icon" aria-label={label} className="[&_svg]:size-4" onClick={() => void onClose()}>
        <X />
      </Button>
    </div>
  );
}

/** Tells a circle's writer when those who are only invited will get the messages. */
export function InviteesNote({ roster }: { roster: Roster }): ReactNode {
  const { length } = roster.members.filter(({ role }) => role === CircleRole.INVITED);
  if (length === 0) return null;
  return (
    <p className="px-1 text-xs text-muted-foreground">
      {pluralize(length, "invited person has", "invited people have")} not joined yet. They get your messages after
      joining, while one of your devices is online.
    </p>
  );
}

/** Names those who are in the roster only because its home has lost data. */
export function ExcludedNote({ excluded }: { excluded: string[] }): ReactNode {
  if (excluded.length === 0) return null;
  return (
    <Alert variant="warning">
      <p>
        This circle's operator has lost that these people left or were removed:{" "}
        {excluded.map((did, index) => (
          <span key={did}>
            {index > 0 && ", "}
            <Mention did={did} />
          </span>
        ))}
        . They cannot read your messages, but may read those of others until an admin removes them again.
      </p>
    </Alert>
  );
}

/** Says why the user cannot write to a circle. */
export function OutsiderNote({ conversation }: { conversation: Conversation | undefined }): ReactNode {
  const { isLeaving, isShutOut } = conversation ?? {};
  if (isShutOut && !isLeaving) return <Alert variant="warning">{SHUT_OUT}</Alert>;
  return (
    <p className="rounded-2xl bg-muted p-3 text-center text-sm">
      {isLeaving
        ? "You have left this circle. Its operator is away. Until it returns, the others and your other devices still list you."
        : "You are not in this circle."}
    </p>
  );
}

/** Stands in the place of the text box while the user blocks the other person. */
export function BlockedNote({ person }: { person: string }): ReactNode {
  const unblock = useAct({ mutationFn: () => unblockContact(person) });
  return (
    <div className="grid grid-cols-1 justify-items-center gap-2 rounded-2xl bg-muted p-3 text-center text-sm">
      <p>
        You have blocked <PersonName did={person} />. Their messages and calls do not reach you.
      </p>
      <Button size="sm" disabled={unblock.isPending} onClick={() => unblock.mutate()}>
        Unblock
      </Button>
      <ErrorAlert error={unblock.error} />
    </div>
  );
}

/** Stands in the place of the text box once the other person has deleted their account. */
export function DeletedNote(): ReactNode {
  return (
    <p className="rounded-2xl bg-muted p-3 text-center text-sm">
      This person has deleted their account, so you cannot write to them.
    </p>
  );
}

/** Lets the user accept or decline a stranger's messages or an invitation, or block and report who has sent it. */
export function RequestBar({ chat: { id, contact, evidence } }: { chat: Chat }): ReactNode {
  const circle = findCircle(id);
  const [dialog, setDialog] = useState<"block" | "report" | "decline">();
  const onClose = () => setDialog(undefined);
  const accept = useAct({
    mutationFn: () =>
      circle
        ? changeCircle(getMessageDevice(), circle, { action: RosterAction.JOIN })
        : answerContact(getMessageDevice(), id, true),
  });
  const renderButton = (label: string, opened: typeof dialog) => (
    <Button variant="outline" size="sm" disabled={accept.isPending} onClick={() => setDialog(opened)}>
      {label}
    </Button>
  );
  return (
    <div className="grid grid-cols-1 gap-2 rounded-2xl bg-muted p-3">
      <p className="text-center text-sm">
        {!circle && "This person would like to write to you. Until you accept, nothing shows to them as delivered."}
        {circle && "You are invited to this circle"}
        {circle && contact && (
          <>
            {" "}
            by <Mention did={contact} isStranger />
          </>
        )}
      </p>
      <div className="mx-auto flex w-full max-w-sm gap-1.5 *:grow *:px-2">
        {contact && renderButton("Block", "block")}
        {contact && renderButton("Report", "report")}
        {renderButton("Decline", "decline")}
        <Button size="sm" disabled={accept.isPending} onClick={() => accept.mutate()}>
          {circle ? "Join" : "Accept"}
        </Button>
      </div>
      <ErrorAlert error={accept.error} />
      {dialog === "block" && contact && <BlockDialog person={contact} onClose={onClose} />}
      {dialog === "report" && contact && <ReportPersonDialog person={contact} message={evidence} onClose={onClose} />}
      {dialog === "decline" && <DeclineDialog id={id} onClose={onClose} />}
    </div>
  );
}

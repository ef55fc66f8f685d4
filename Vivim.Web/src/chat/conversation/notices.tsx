// What stands between a conversation's messages and its composer.
import { useMutation } from "@tanstack/react-query";
import { X } from "lucide-react";
import type { ReactNode } from "react";
import { navigate } from "wouter/use-browser-location";
import { CircleRole, type Roster, RosterAction } from "../../gen/vivim/v1/circle_pb.js";
import { SHUT_OUT } from "../../messages/circles/roster-writer.ts";
import { findCircle } from "../../messages/events/conversation.ts";
import type { Conversation } from "../../messages/history.ts";
import { answerContact, changeCircle } from "../../messages/operations.ts";
import { Mention } from "../../people/Name.tsx";
import { pluralize } from "../../text/format.ts";
import { Alert, ErrorAlert } from "../../ui/alert.tsx";
import { Button } from "../../ui/button.tsx";
import { useRecord } from "../queries.ts";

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

/** Tells a circle's writer whether those who are only invited will get the messages. */
export function InviteesNote({ roster }: { roster: Roster }): ReactNode {
  const hasNotices = useRecord("hasNotices");
  const { length } = roster.members.filter(({ role }) => role === CircleRole.INVITED);
  if (length === 0 || hasNotices === undefined) return null;
  return (
    <p className="px-1 text-xs text-muted-foreground">
      {pluralize(length, "invited person has", "invited people have")} not joined yet.{" "}
      {hasNotices
        ? "They get your messages after joining, while one of your devices is online."
        : "They will not get what you write before they join."}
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
    <p className="text-sm text-muted-foreground">
      {isLeaving
        ? "You have left this circle. Its operator is away. Until it returns, the others and your other devices still list you."
        : "You are not in this circle."}
    </p>
  );
}

/** Lets the user accept or decline a stranger's messages, or an invitation. */
export function RequestBar({ id }: { id: string }): ReactNode {
  const circle = findCircle(id);
  const answer = useMutation({
    mutationFn: (isAccepted: boolean) =>
      circle
        ? changeCircle(circle, { action: isAccepted ? RosterAction.JOIN : RosterAction.LEAVE })
        : answerContact(id, isAccepted),
    onSuccess: (_, isAccepted) => isAccepted || navigate("/chat"),
  });
  return (
    <>
      <div className="flex flex-wrap items-center gap-2">
        <p className="grow text-sm">
          {circle
            ? "You are invited to this circle."
            : "This person would like to write to you. Until you accept, nothing shows to them as delivered."}
        </p>
        <Button variant="secondary" size="sm" disabled={answer.isPending} onClick={() => answer.mutate(false)}>
          Decline
        </Button>
        <Button size="sm" disabled={answer.isPending} onClick={() => answer.mutate(true)}>
          {circle ? "Join" : "Accept"}
        </Button>
      </div>
      <ErrorAlert error={answer.error} />
    </>
  );
}

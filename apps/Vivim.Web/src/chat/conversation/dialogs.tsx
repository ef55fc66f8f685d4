// The questions before a step that loses messages or ends a contact. Each says what is lost.
import { listJoined, roleOf } from "@vivim/client/internal/messages/circles/roster.ts";
import { findCircle } from "@vivim/client/internal/messages/events/conversation.ts";
import { answerContact, changeCircle, sync } from "@vivim/client/internal/messages/operations.ts";
import { CircleKind, CircleRole, type Roster, RosterAction } from "@vivim/client/protos/circle_pb.js";
import type { ReactNode } from "react";
import { navigate } from "wouter/use-browser-location";
import { requireSession } from "../../device/device.ts";
import { getMessageDevice } from "../../messages/device.ts";
import PersonBlockDialog from "../../moderation/BlockDialog.tsx";
import { unblock } from "../../moderation/blocks.ts";
import { getCachedName } from "../../people/queries.ts";
import { requestSync } from "../../sync/background.ts";
import { deleteChat } from "../../sync/chats.ts";
import { ConfirmDialog } from "../../ui/confirm-dialog.tsx";
import { discardDraft } from "../drafts.ts";

type Closing = { onClose: () => void };

/** Lifts a block. */
export async function unblockContact(did: string): Promise<void> {
  await unblock({ did, name: getCachedName(did) ?? "" });
  syncMailbox();
}

/** Asks before a block. */
export function BlockDialog({ person, onClose }: Closing & { person: string }): ReactNode {
  return <PersonBlockDialog did={person} onBlocked={syncMailbox} onClose={onClose} />;
}

/** The mailbox hides a blocked person's conversation, and lists it again after the block. */
function syncMailbox(): void {
  sync(getMessageDevice()).catch(console.warn);
}

/** Asks before a stranger's request or an invitation is declined. */
export function DeclineDialog({ id, onClose }: Closing & { id: string }): ReactNode {
  const circle = findCircle(id);

  async function decline(): Promise<void> {
    await (circle
      ? changeCircle(getMessageDevice(), circle, { action: RosterAction.LEAVE })
      : answerContact(getMessageDevice(), id, false));
    navigate("/chat");
  }

  return (
    <ConfirmDialog
      title={circle ? "Decline this invitation?" : "Decline this request?"}
      description={
        circle
          ? "You lose the invitation, and the members see that you have left. Unless the circle is public, you need a new one to join."
          : "This chat leaves the list, and you see no further messages from this person until you write to them. They are not told."
      }
      confirmLabel="Decline"
      onConfirm={decline}
      onClose={onClose}
    />
  );
}

/** Asks before the user leaves a circle. */
export function LeaveDialog({ roster, onClose }: Closing & { roster: Roster }): ReactNode {
  const role = roleOf(roster, requireSession().did);
  const rights =
    role === CircleRole.OWNER
      ? "An admin or another member becomes its owner."
      : role === CircleRole.ADMIN && "You lose your role as an admin.";
  const isPublic = roster.terms?.kind === CircleKind.PUBLIC;
  const effects =
    listJoined(roster).length === 1
      ? ["You are its last member, so the circle ends for good."]
      : [rights, !isPublic && "To come back, you need a new invitation."];
  return (
    <ConfirmDialog
      title="Leave this circle?"
      description={["You keep its messages so far, and get no further ones.", ...effects].filter(Boolean).join(" ")}
      confirmLabel="Leave"
      onConfirm={() => changeCircle(getMessageDevice(), roster.circle, { action: RosterAction.LEAVE })}
      onClose={onClose}
    />
  );
}

/** Asks before a chat is deleted. `isMember` says that it is a circle in which the user stays. */
export function DeleteDialog({ id, isMember, onClose }: Closing & { id: string; isMember: boolean }): ReactNode {
  async function remove(): Promise<void> {
    await deleteChat(id);
    void requestSync();
    discardDraft(id);
    navigate("/chat", { replace: true });
  }

  const lost = findCircle(id) ? "messages, posts and files" : "messages and files";
  const next = isMember ? "You stay in the circle, and its next message" : "A new message";
  return (
    <ConfirmDialog
      title="Delete this chat?"
      description={`Its ${lost} are erased on all your devices and in your archive, and you cannot get them back. The others keep theirs. ${next} starts the chat again.`}
      confirmLabel="Delete"
      onConfirm={remove}
      onClose={onClose}
    />
  );
}

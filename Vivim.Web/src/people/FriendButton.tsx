import type { Action } from "@vivim/client/internal/transactions/entry.ts";
import { FriendshipStep } from "@vivim/client/protos/transaction_pb.js";
import { UserRoundCheck } from "lucide-react";
import { type ReactNode, useState } from "react";
import { withAccount } from "../app/SignInPrompt.tsx";
import { enqueue } from "../outbox/outbox.ts";
import { Button } from "../ui/button.tsx";
import { ignoreRepeatClicks } from "../ui/clicks.ts";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
import { toastError } from "../ui/toast.tsx";
import { formatPerson } from "./known-names.ts";
import type { Person } from "./queries.ts";
import { useFriendStatus } from "./relations.ts";

/** The next step of a friendship: ask, withdraw, answer or end. */
export function FriendButton({ person }: { person: Person }): ReactNode {
  const status = useFriendStatus(person.did);
  const [isEnding, setEnding] = useState(false);
  const send = (summary: string, action: Action) => void enqueue(summary, action).catch(toastError);
  const name = formatPerson(person);
  const toAction = (step: FriendshipStep): Action => ({
    case: "changeFriendship",
    value: { person: person.did, step },
  });

  const request = () => send(`Send a friend request to ${name}`, toAction(FriendshipStep.REQUEST));
  const withdraw = () => send(`Cancel the friend request to ${name}`, toAction(FriendshipStep.END));
  const accept = () => send(`Accept the friend request of ${name}`, toAction(FriendshipStep.ACCEPT));
  const decline = () => send(`Decline the friend request of ${name}`, toAction(FriendshipStep.DECLINE));
  const end = () => enqueue(`Unfriend ${name}`, toAction(FriendshipStep.END));

  // One button serves all states, so that it keeps the focus.
  const { label, onClick } = {
    none: { label: "Add friend", onClick: withAccount(request) },
    outgoing: { label: "Cancel request", onClick: withdraw },
    incoming: { label: "Accept request", onClick: accept },
    friends: { label: "Friends", onClick: () => setEnding(true) },
  }[status ?? "none"];

  return (
    <div className="flex gap-2">
      <Button
        size="sm"
        variant={status === "incoming" ? "default" : "secondary"}
        disabled={!status}
        onClick={ignoreRepeatClicks(onClick)}
      >
        {status === "friends" && <UserRoundCheck />}
        {label}
      </Button>
      {status === "incoming" && (
        <Button size="sm" variant="secondary" onClick={ignoreRepeatClicks(decline)}>
          Decline
        </Button>
      )}
      {isEnding && (
        <ConfirmDialog
          title="End this friendship?"
          description={`You and ${name} no longer get each other’s posts for friends. To be friends again, one of you must accept a new request.`}
          confirmLabel="Unfriend"
          onConfirm={end}
          onClose={() => setEnding(false)}
        />
      )}
    </div>
  );
}

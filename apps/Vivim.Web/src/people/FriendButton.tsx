import { FriendshipStep } from "@vivim/client/protos/transaction_pb.js";
import { UserRoundCheck } from "lucide-react";
import { type ReactNode, useState } from "react";
import { withAccount } from "../app/SignInPrompt.tsx";
import { enqueue } from "../outbox/outbox.ts";
import { useAct } from "../ui/act.ts";
import { Button } from "../ui/button.tsx";
import { ignoreRepeatClicks } from "../ui/clicks.ts";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
import { LoadingLabel } from "../ui/skeleton.tsx";
import { toastError } from "../ui/toast.tsx";
import { changeFriendship, useFriendship } from "./friendships.ts";
import { formatPerson } from "./known-names.ts";
import type { Person } from "./queries.ts";

/** The next step of a friendship: ask, withdraw, answer or end. */
export function FriendButton({ person }: { person: Person }): ReactNode {
  const friendship = useFriendship(person.did);
  const status = friendship?.status;
  const [isEnding, setEnding] = useState(false);
  const name = formatPerson(person);

  async function take([summary, step]: [string, FriendshipStep]): Promise<void> {
    if (friendship) await changeFriendship(friendship, step, (action) => enqueue(summary, action));
  }

  const { mutate } = useAct({ mutationFn: take, onError: toastError });
  const send = (summary: string, step: FriendshipStep) => mutate([summary, step]);
  const request = () => send(`Send a friend request to ${name}`, FriendshipStep.REQUEST);
  const withdraw = () => send(`Cancel the friend request to ${name}`, FriendshipStep.END);
  const accept = () => send(`Accept the friend request of ${name}`, FriendshipStep.ACCEPT);
  const decline = () => send(`Decline the friend request of ${name}`, FriendshipStep.DECLINE);
  const end = () => take([`Unfriend ${name}`, FriendshipStep.END]);

  // One button serves all states, so that it keeps the focus.
  const { label, onClick } = {
    none: { label: "Add friend", onClick: withAccount(request) },
    outgoing: { label: "Cancel request", onClick: withdraw },
    incoming: { label: "Accept request", onClick: accept },
    friends: { label: "Friends", onClick: () => setEnding(true) },
    unknown: { label: <LoadingLabel>Add friend</LoadingLabel>, onClick: () => undefined },
  }[status ?? ("unknown" as const)];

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

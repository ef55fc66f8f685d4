import { Check, Plus } from "lucide-react";
import type { ReactNode } from "react";
import { withAccount } from "../app/SignInPrompt.tsx";
import { getViewer } from "../device/device.ts";
import { enqueue } from "../outbox/outbox.ts";
import { useAct } from "../ui/act.ts";
import { Button } from "../ui/button.tsx";
import { ignoreRepeatClicks } from "../ui/clicks.ts";
import { LoadingLabel } from "../ui/skeleton.tsx";
import { toastError } from "../ui/toast.tsx";
import { formatPerson } from "./known-names.ts";
import type { Person } from "./queries.ts";
import { useIsFollowing } from "./relations.ts";

/** Follows or unfollows a person. */
export function FollowButton({ person }: { person: Person }): ReactNode {
  const isFollowing = useIsFollowing(person.did);
  const toggle = useAct({
    mutationFn() {
      const summary = `${isFollowing ? "Unfollow" : "Follow"} ${formatPerson(person)}`;
      return enqueue(summary, { case: isFollowing ? "unfollow" : "follow", value: { followee: person.did } });
    },
    onError: toastError,
  });

  if (person.did === getViewer()) return null;
  return (
    <Button
      size="sm"
      variant={isFollowing === false ? "default" : "secondary"}
      disabled={isFollowing === undefined}
      onClick={ignoreRepeatClicks(withAccount(() => toggle.mutate()))}
    >
      {isFollowing ? <Check /> : <Plus className={isFollowing === undefined ? "invisible" : undefined} />}
      {isFollowing === undefined ? <LoadingLabel>Follow</LoadingLabel> : isFollowing ? "Following" : "Follow"}
    </Button>
  );
}

import type { FeedPost } from "@vivim/client/protos/social_pb.js";
import { Repeat2 } from "lucide-react";
import type { ReactNode } from "react";
import { withAccount } from "../app/SignInPrompt.tsx";
import { discardEntry } from "../outbox/outbox.ts";
import { useAct } from "../ui/act.ts";
import { ignoreRepeatClicks } from "../ui/clicks.ts";
import { toastError } from "../ui/toast.tsx";
import { ActionButton } from "./ActionButton.tsx";
import type { PendingChanges } from "./optimistic.ts";
import { enqueueRepost, undoRepost } from "./reposting.ts";

/** Passes a post on to the user's followers, or takes that back. */
export function RepostButton({ post, changes }: { post: FeedPost; changes: PendingChanges }): ReactNode {
  const toggle = useAct({ mutationFn: () => toggleRepost(post, changes), onError: toastError });
  return (
    <ActionButton
      label="Repost"
      count={changes.reposts}
      aria-pressed={changes.isReposted}
      className="aria-pressed:bg-accent aria-pressed:text-primary"
      onClick={ignoreRepeatClicks(withAccount(() => toggle.mutate()))}
    >
      <Repeat2 />
    </ActionButton>
  );
}

async function toggleRepost(post: FeedPost, { isReposted, repostEntry }: PendingChanges): Promise<void> {
  if (!isReposted) return enqueueRepost(post);
  if (repostEntry === undefined) return undoRepost(post);
  if (!(await discardEntry(repostEntry)))
    throw new Error("Your repost is on its way. Take it back once it has arrived.");
}

import { isSameTag } from "@vivim/client/internal/protocol/hashtags.ts";
import { PreferenceKind } from "@vivim/client/protos/social_pb.js";
import { Check, Plus } from "lucide-react";
import type { ReactNode } from "react";
import { withAccount } from "../app/SignInPrompt.tsx";
import { setPreference, useHiddenPeople } from "../moderation/preferences.ts";
import { useAct } from "../ui/act.ts";
import { Button } from "../ui/button.tsx";
import { ignoreRepeatClicks } from "../ui/clicks.ts";
import { toastError } from "../ui/toast.tsx";

/** Brings a hashtag's posts into the home feed, or takes them out. */
export function FollowTagButton({ tag }: { tag: string }): ReactNode {
  const { data, isLoading } = useHiddenPeople();
  const followed = data?.tags.filter((name) => isSameTag(name, tag)) ?? [];
  const isFollowing = followed.length > 0;
  const toggle = useAct({
    async mutationFn() {
      for (const name of followed) await setPreference(PreferenceKind.FOLLOW_TAG, name, "");
      if (!isFollowing) await setPreference(PreferenceKind.FOLLOW_TAG, tag.toLowerCase(), "on");
    },
    onError: toastError,
  });
  return (
    <Button
      size="sm"
      variant={isFollowing ? "secondary" : "default"}
      disabled={isLoading}
      onClick={ignoreRepeatClicks(withAccount(() => toggle.mutate()))}
    >
      {isFollowing ? <Check /> : <Plus />}
      {isFollowing ? "Unfollow" : "Follow"}
    </Button>
  );
}

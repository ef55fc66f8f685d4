// Follows, from proofs, with the user's pending actions laid over them.
import { useQuery } from "@tanstack/react-query";
import { stateKey } from "@vivim/client/internal/protocol/records.ts";
import { getViewer } from "../device/device.ts";
import { useHiddenPeople } from "../moderation/preferences.ts";
import { prove } from "../node/facts.ts";
import { usePendingEntries } from "../outbox/pending.ts";
import { dropDeleted } from "./queries.ts";

/** Proves whether one person follows another. A visitor, who has no DID, neither follows nor is followed. */
export async function proveFollow(follower: string | undefined, followee: string | undefined): Promise<boolean> {
  if (!follower || !followee) return false;
  const { value } = await prove(stateKey.edge(follower, followee));
  return value !== null;
}

/** How many followers in the node's count a person has blocked quietly. Only the user knows their own. */
export function useQuietlyBlockedFollowers(did: string): number {
  const { data: hidden } = useHiddenPeople();
  const blocked = (did === getViewer() && hidden?.quietBlock) || [];
  const { data } = useQuery({
    queryKey: ["graph", "blocked-followers", did, blocked],
    async queryFn() {
      const follows = await Promise.all(blocked.map((one) => proveFollow(one, did)));
      return (await dropDeleted(blocked.flatMap((one, index) => (follows[index] ? { did: one } : [])))).length;
    },
    staleTime: 0,
  });
  return data ?? 0;
}

/** Whether the user follows a person. Undefined while that is unknown. */
export function useIsFollowing(did: string): boolean | undefined {
  const { data } = useQuery({ queryKey: ["graph", "edge", did], queryFn: () => proveFollow(getViewer(), did) });
  const pending = usePendingEntries().findLast(
    ({ action }) => (action.case === "follow" || action.case === "unfollow") && action.value.followee === did,
  );
  return pending ? pending.action.case === "follow" : data;
}

// Follows and friendships, from proofs, with the user's pending actions laid over them.
import { useQuery } from "@tanstack/react-query";
import { parseFriendship, stateKey } from "@vivim/client/internal/protocol/records.ts";
import { FriendshipStep } from "@vivim/client/protos/transaction_pb.js";
import { device, getViewer } from "../device/device.ts";
import { prove } from "../node/facts.ts";
import { getMinHeight } from "../node/height.ts";
import { usePendingEntries } from "../outbox/pending.ts";

/** A friendship as the user sees it. */
export type FriendStatus = "none" | "incoming" | "outgoing" | "friends";

/** Proves whether one person follows another. A visitor, who has no DID, neither follows nor is followed. */
export async function proveFollow(follower: string | undefined, followee: string | undefined): Promise<boolean> {
  if (!follower || !followee) return false;
  const { value } = await prove(stateKey.edge(follower, followee));
  return value !== null;
}

/** Whether the user follows a person. Undefined while that is unknown. */
export function useIsFollowing(did: string): boolean | undefined {
  const { data } = useQuery({ queryKey: ["graph", "edge", did], queryFn: () => proveFollow(getViewer(), did) });
  const pending = usePendingEntries().findLast(
    ({ action }) => (action.case === "follow" || action.case === "unfollow") && action.value.followee === did,
  );
  return pending ? pending.action.case === "follow" : data;
}

/** The user's friendship with a person. Undefined while that is unknown. */
export function useFriendStatus(did: string): FriendStatus | undefined {
  const { data } = useQuery({ queryKey: ["graph", "friendship", did], queryFn: () => proveFriendStatus(did) });
  const steps = usePendingEntries().flatMap(({ action }) =>
    action.case === "changeFriendship" && action.value.person === did ? [action.value.step] : [],
  );
  switch (steps.at(-1)) {
    case undefined:
      return data;
    case FriendshipStep.REQUEST:
      return "outgoing";
    case FriendshipStep.ACCEPT:
      return "friends";
    default:
      return "none";
  }
}

/** Proves the user's friendship with a person. */
export async function proveFriendStatus(did: string): Promise<FriendStatus> {
  const viewer = getViewer();
  if (!viewer) return "none";
  // The next step depends on a request that the user has just been notified of, so a mined chain must prove that too.
  const { value } = await prove(stateKey.friendship(viewer, did), device.genesis.work ? getMinHeight() : 0n);
  if (!value) return "none";
  const { requester, isAccepted } = parseFriendship(value);
  if (isAccepted) return "friends";
  return requester === viewer ? "outgoing" : "incoming";
}

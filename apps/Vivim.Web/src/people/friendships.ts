// Friendships, from proofs, and the private requests that lead to them: docs/spec/friends.md.
import { createClient } from "@connectrpc/connect";
import { useQuery } from "@tanstack/react-query";
import { ensure } from "@vivim/client/internal/protocol/encoding.ts";
import { parseFriendship, stateKey } from "@vivim/client/internal/protocol/records.ts";
import { signFriendConsent } from "@vivim/client/internal/protocol/signing.ts";
import type { Action } from "@vivim/client/internal/transactions/entry.ts";
import { Friends } from "@vivim/client/protos/friends_pb.js";
import { FriendState } from "@vivim/client/protos/people_pb.js";
import { type FriendConsent, FriendshipStep } from "@vivim/client/protos/transaction_pb.js";
import { refreshFriendships } from "../app/refresh.ts";
import { device, getViewer, requireSession } from "../device/device.ts";
import { viewerTransport } from "../node/clients.ts";
import { clock } from "../node/clock.ts";
import { prove } from "../node/facts.ts";
import { getMinHeight } from "../node/height.ts";
import { type PendingEntry, usePendingEntries } from "../outbox/pending.ts";

/** The first rules-version whose friend requests are private. */
export const FRIENDS_RULES_VERSION = 5;

const LIFETIME_MS = 30 * 86_400_000;

/** A friendship as the user sees it. */
export type FriendStatus = "none" | "incoming" | "outgoing" | "friends";

/** Where the user stands with a person. A request without a `consent` is on the chain. */
export type Friendship = {
  person: string;
  status: FriendStatus;
  keepsRequestsPrivate: boolean;
  consent?: FriendConsent;
};

const STATUSES: Record<FriendState, FriendStatus> = {
  [FriendState.UNSPECIFIED]: "none",
  [FriendState.FRIENDS]: "friends",
  [FriendState.INCOMING]: "incoming",
  [FriendState.OUTGOING]: "outgoing",
};

const friends = createClient(Friends, viewerTransport);

/** The user's friendship with a person, with their pending actions laid over it. Undefined while that is unknown. */
export function useFriendship(person: string): Friendship | undefined {
  const { data } = useQuery({ queryKey: ["graph", "friendship", person], queryFn: () => readFriendship(person) });
  const pending = usePendingEntries().flatMap(({ action }) => predictStatus(action, person) ?? []);
  return data && { ...data, status: pending.at(-1) ?? data.status };
}

/** Proves the user's friendship with a person. Only the node can tell of a private request. */
export async function readFriendship(person: string): Promise<Friendship> {
  const viewer = getViewer();
  if (!viewer) return { person, status: "none", keepsRequestsPrivate: true };
  // The next step depends on a request that the user has just been notified of, so a mined chain must prove that too.
  const fact = await prove(stateKey.friendship(viewer, person), device.genesis.work ? getMinHeight() : 0n);
  const keepsRequestsPrivate = fact.rulesVersion >= FRIENDS_RULES_VERSION;
  if (fact.value) {
    const { requester, isAccepted } = parseFriendship(fact.value);
    const request = requester === viewer ? "outgoing" : "incoming";
    return { person, status: isAccepted ? "friends" : request, keepsRequestsPrivate };
  }
  if (!keepsRequestsPrivate) return { person, status: "none", keepsRequestsPrivate };
  const { state, consent } = await friends.getFriendship({ person, minHeight: getMinHeight() });
  ensure(!consent || [consent.requester, consent.addressee].includes(person), "it is somebody else's request");
  return { person, status: STATUSES[state], keepsRequestsPrivate, consent };
}

/** Takes a step. One that needs a transaction goes to `send`, and any other to the node. */
export async function changeFriendship(
  { person, status, keepsRequestsPrivate, consent }: Friendship,
  step: FriendshipStep,
  send: (action: Action) => Promise<void>,
): Promise<void> {
  if (!keepsRequestsPrivate) return send({ case: "changeFriendship", value: { person, step } });
  if (step === FriendshipStep.ACCEPT) {
    const request = consent
      ? ({ case: "consent", value: consent } as const)
      : ({ case: "person", value: person } as const);
    return send({ case: "befriend", value: { request } });
  }
  if (step === FriendshipStep.REQUEST) await sendRequest(person);
  else if (consent && status !== "friends") await friends.closeFriendRequest({ person });
  else return send({ case: "changeFriendship", value: { person, step: FriendshipStep.END } });
  await refreshFriendships();
}

async function sendRequest(addressee: string): Promise<void> {
  const { did: requester, key } = requireSession();
  const { height } = await friends.getFriendship({ person: addressee, minHeight: getMinHeight() });
  const expiresMs = BigInt(Math.round(clock.now()) + LIFETIME_MS);
  const terms = { requester, addressee, height, expiresMs };
  await friends.sendFriendRequest(await signFriendConsent(key, device.genesis.chainId, terms));
}

function predictStatus(action: PendingEntry["action"], person: string): FriendStatus | undefined {
  if (action.case === "befriend") {
    const { request } = action.value;
    return (request.case === "consent" ? request.value.requester : request.value) === person ? "friends" : undefined;
  }
  if (action.case !== "changeFriendship" || action.value.person !== person) return undefined;
  if (action.value.step === FriendshipStep.REQUEST) return "outgoing";
  return action.value.step === FriendshipStep.ACCEPT ? "friends" : "none";
}

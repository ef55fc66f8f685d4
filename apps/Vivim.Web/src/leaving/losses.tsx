// What the user loses with the account: its tokens, its stake and its circles.
import { findCircle } from "@vivim/client/internal/messages/events/conversation.ts";
import type { ReactNode } from "react";
import { formatCircle } from "../chat/ChatIdentity.tsx";
import { useConversations } from "../chat/queries.ts";
import { requireSession } from "../device/device.ts";
import { formatTokens } from "../govern/format.ts";
import { useBalance, useStake } from "../govern/queries.ts";
import { Alert } from "../ui/alert.tsx";

/** `isIncomplete` says that some of it could not be read. */
export type Losses = { tokens: string[]; circles: string[]; isPending: boolean; isIncomplete: boolean };

/** Reads the user's tokens and stake from the node, and their circles from this browser. */
export function useLosses(): Losses {
  const { did } = requireSession();
  const balance = useBalance(did);
  const stake = useStake(did);
  const conversations = useConversations();
  const queries = [balance, stake, conversations];
  const hasStake = stake.data && stake.data.delegations.length + stake.data.unbonding.length > 0;
  const owned = conversations.data?.filter(({ id, isOwner, isLeaving }) => findCircle(id) && isOwner && !isLeaving);
  return {
    tokens: [...(balance.data ? [formatTokens(balance.data)] : []), ...(hasStake ? ["stake"] : [])],
    circles: owned?.map(({ roster }) => formatCircle(roster)) ?? [],
    isPending: queries.some(({ isPending }) => isPending),
    isIncomplete: queries.some(({ isError }) => isError),
  };
}

/** Warns of each loss, and says how to avoid it. */
export function LossWarning({ losses: { tokens, circles, isIncomplete } }: { losses: Losses }): ReactNode {
  return (
    <>
      {tokens.length > 0 && (
        <Alert variant="warning">
          <strong>Your {tokens.join(" and your ")} will be lost for good.</strong> Withdraw any stake under Govern, and
          send your tokens to somebody first.
        </Alert>
      )}
      {circles.length > 0 && (
        <Alert variant="warning">
          <strong>Your circles pass to their oldest admin or member.</strong> To choose who, first make somebody the
          owner of:
          <ul className="list-inside list-disc wrap-anywhere">
            {circles.map((circle) => (
              <li key={circle}>{circle}</li>
            ))}
          </ul>
        </Alert>
      )}
      {isIncomplete && (
        <Alert variant="warning">
          The app could not check all your tokens, stake and circles. Any tokens and stake will be lost.
        </Alert>
      )}
    </>
  );
}

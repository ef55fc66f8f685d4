import type { GetGovernanceResponse } from "@vivim/client/protos/governance_pb.js";
import type { ListCandidatesResponse } from "@vivim/client/protos/stake_pb.js";
import type { ReactNode } from "react";
import { AccountLinks } from "../app/SignInPrompt.tsx";
import { device, getViewer } from "../device/device.ts";
import { formatNumber } from "../operate/format.ts";
import { Alert } from "../ui/alert.tsx";
import { Card, CardTitle } from "../ui/card.tsx";
import { QueryFallback } from "../ui/list.tsx";
import { Candidates } from "./Candidates.tsx";
import { Figure } from "./Figure.tsx";
import { OwnStake } from "./OwnStake.tsx";
import { formatTokens } from "./format.ts";
import { useCandidates } from "./queries.ts";
import { describePolicy } from "./stake.ts";

/** Where the voting power comes from, the user's stake, and the candidates. */
export function StakeOverview({ overview }: { overview: GetGovernanceResponse }): ReactNode {
  const query = useCandidates();
  const viewer = getViewer();
  if (!query.data) return <QueryFallback query={query} rows={3} />;
  return (
    <div className="grid grid-cols-1 gap-4 p-4">
      <Election list={query.data} />
      <Card aria-label="Your stake">
        <CardTitle>Your stake</CardTitle>
        {viewer ? (
          <OwnStake did={viewer} overview={overview} />
        ) : (
          <>
            <p className="text-sm">With an account, you can delegate tokens to a candidate.</p>
            <AccountLinks />
          </>
        )}
      </Card>
      <Candidates list={query.data} overview={overview} />
    </div>
  );
}

function Election({ list }: { list: ListCandidatesResponse }): ReactNode {
  const { policy, sinceHeight, nextPolicy, electionHeight, bonded, minSelfStake } = list;
  const { label, meaning } = describePolicy(policy);
  return (
    <div className="grid grid-cols-1 gap-3">
      <dl className="grid grid-cols-2 gap-3">
        <Figure label="Voting power from">{label}</Figure>
        <Figure label="Next election">Height {formatNumber(electionHeight)}</Figure>
        <Figure label="Bonded">{formatTokens(bonded)}</Figure>
        <Figure label="Minimum own stake">{formatTokens(minSelfStake)}</Figure>
      </dl>
      <p className="text-sm text-muted-foreground">
        {meaning} {device.genesis.work && "Miners make the blocks, so validators only vote on proposals. "}
        {sinceHeight > 1n && `This has held since height ${formatNumber(sinceHeight)}.`}
      </p>
      {nextPolicy && (
        <Alert variant="warning">
          The voting power will come from {describePolicy(nextPolicy.policy).label.toLowerCase()}{" "}
          {nextPolicy.height > electionHeight + 2n
            ? `once an election's validators begin at height ${formatNumber(nextPolicy.height)} or later.`
            : "after the next election."}
        </Alert>
      )}
    </div>
  );
}

import type { GovernanceProposal } from "@vivim/client/protos/governance_pb.js";
import { Landmark } from "lucide-react";
import type { ReactNode } from "react";
import { Link } from "wouter";
import { EmptyState, LoadMore, QueryFallback } from "../ui/list.tsx";
import { ProposalStatus, ProposalTitle, ValueChange } from "./ProposalParts.tsx";
import { VoteSummary } from "./VoteBars.tsx";
import { formatSummary, formatTokens } from "./format.ts";
import { useAllProposals, useOpenProposals } from "./queries.ts";
import { mergeProposals } from "./stages.ts";

/** All proposals, open ones first. `deposit` is what a new one needs. */
export function ProposalList({ deposit }: { deposit: bigint }): ReactNode {
  const query = useOpenProposals();
  return query.data ? <Proposals open={query.data} deposit={deposit} /> : <QueryFallback query={query} rows={3} />;
}

function Proposals({ open, deposit }: { open: GovernanceProposal[]; deposit: bigint }): ReactNode {
  const all = useAllProposals(open);
  const proposals = mergeProposals(open, all.data?.pages.flatMap((page) => page.proposals) ?? []);
  if (all.data && proposals.length === 0) {
    return (
      <EmptyState icon={Landmark} title="No proposals yet">
        Anybody with a deposit of {formatTokens(deposit)} can ask the validators to change a parameter, pay from the
        treasury or upgrade the rules. See <code className="whitespace-nowrap">vivim gov propose --help</code>.
      </EmptyState>
    );
  }
  return (
    <>
      <ul aria-label="Proposals">
        {proposals.map((proposal) => (
          <ProposalRow key={proposal.id} proposal={proposal} />
        ))}
      </ul>
      {all.data ? <LoadMore query={all} /> : <QueryFallback query={all} rows={1} />}
    </>
  );
}

function ProposalRow({ proposal }: { proposal: GovernanceProposal }): ReactNode {
  return (
    <li className="relative grid grid-cols-1 gap-2 border-b p-4 hover:bg-muted/60">
      <ProposalStatus proposal={proposal} />
      <h2 className="font-bold">
        <Link href={`/govern/${proposal.id}`} className="after:absolute after:inset-0">
          {formatSummary(proposal.summary)}
        </Link>
      </h2>
      <ProposalTitle proposal={proposal} />
      <ValueChange proposal={proposal} />
      <VoteSummary proposal={proposal} />
    </li>
  );
}

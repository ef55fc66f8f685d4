import { getReason } from "@vivim/client/internal/node/errors.ts";
import { isDid } from "@vivim/client/internal/protocol/did.ts";
import { type ElectorEntry, type GovernanceProposal, ProposalStage } from "@vivim/client/protos/governance_pb.js";
import type { PaymentEntry, SlashValidator, SwitchVotingPower } from "@vivim/client/protos/transaction_pb.js";
import { SearchX } from "lucide-react";
import type { ReactNode } from "react";
import { Link } from "wouter";
import { Page } from "../app/Page.tsx";
import { formatNumber } from "../operate/format.ts";
import { Mention } from "../people/Name.tsx";
import { neutralizeBidi } from "../text/plain.ts";
import { Button } from "../ui/button.tsx";
import { Card, CardDescription, CardTitle } from "../ui/card.tsx";
import { Copyable } from "../ui/copyable.tsx";
import { EmptyState, QueryFallback } from "../ui/list.tsx";
import { Table, TableCell } from "../ui/table.tsx";
import { Account } from "./Account.tsx";
import { Ballot } from "./Ballot.tsx";
import { Electors } from "./Electors.tsx";
import { ProposalStatus, ProposalTitle, ValueChange } from "./ProposalParts.tsx";
import { Timeline } from "./Timeline.tsx";
import { VoteBars } from "./VoteBars.tsx";
import { formatPpm, formatSummary, formatTokens } from "./format.ts";
import { useProposal } from "./queries.ts";
import { describeOutlook } from "./stages.ts";
import { describePolicy } from "./stake.ts";
import { listSteps } from "./steps.ts";

/** One proposal: what it does, its votes and its timeline. */
export function ProposalPage({ id }: { id: bigint }): ReactNode {
  const query = useProposal(id);
  const { data } = query;
  const isMissing = getReason(query.error) === "PROPOSAL_NOT_FOUND";
  const fallback = isMissing ? <Missing /> : <QueryFallback query={query} rows={3} />;
  return (
    <Page title={`Proposal ${id}`} hasBack>
      {data?.proposal ? <Proposal proposal={data.proposal} electors={data.electors} height={data.height} /> : fallback}
    </Page>
  );
}

type ProposalProps = { proposal: GovernanceProposal; electors: ElectorEntry[]; height: bigint };

function Proposal({ proposal, electors, height }: ProposalProps): ReactNode {
  const outlook = describeOutlook(proposal);
  return (
    <div className="grid grid-cols-1 gap-4 p-4">
      <Content proposal={proposal} />
      {proposal.stage === ProposalStage.VOTING && (
        <Section title="Your vote">
          <Ballot proposalId={proposal.id} electors={electors} />
        </Section>
      )}
      <Section title="Votes">
        {outlook && <CardDescription role="status">{outlook}</CardDescription>}
        <VoteBars proposal={proposal} />
      </Section>
      <Section title="Timeline">
        <Timeline steps={listSteps(proposal, height)} />
      </Section>
      <Section title="Electorate">
        <CardDescription>The validators at the time of the proposal.</CardDescription>
        <Electors electors={electors} />
      </Section>
    </div>
  );
}

function Content({ proposal }: { proposal: GovernanceProposal }): ReactNode {
  const { summary, content, proposer } = proposal;
  return (
    <div className="grid grid-cols-1 gap-2">
      <ProposalStatus proposal={proposal} />
      <h2 className="text-lg font-bold">{formatSummary(summary)}</h2>
      <ValueChange proposal={proposal} />
      {content?.action.case === "allocateBudget" && <Payments payments={[content.action.value]} />}
      {content?.action.case === "distributeRewards" && <Payments payments={content.action.value.recipients} />}
      {content?.action.case === "switchVotingPower" && <PolicySwitch change={content.action.value} />}
      {content?.action.case === "slash" && <Slash slash={content.action.value} />}
      {content?.action.case === "appealSlash" && (
        <p className="text-sm">It returns the stake that the slash holds in escrow, and ends the jailing.</p>
      )}
      {(content?.action.case === "cancel" || content?.action.case === "appealSlash") && (
        <Link href={`/govern/${content.action.value.proposalId}`} className="link text-sm">
          Open proposal {content.action.value.proposalId}
        </Link>
      )}
      <div className="mt-1 grid grid-cols-1 gap-2 border-s-2 ps-3">
        <p className="flex flex-wrap items-baseline gap-1.5 text-sm">
          Proposed by <Account did={proposer} /> with a deposit of {formatTokens(content?.deposit ?? 0n)}
        </p>
        <ProposalTitle proposal={proposal} />
        {content?.description && (
          <p dir="auto" className="overflow-hidden text-sm whitespace-pre-wrap text-muted-foreground">
            {neutralizeBidi(content.description)}
          </p>
        )}
      </div>
    </div>
  );
}

/** Shows whole DIDs, because a vote must not rest on a name or a prefix. */
function Payments({ payments }: { payments: PaymentEntry[] }): ReactNode {
  return (
    <Table label="Payments" columns={["Recipient", "Amount"]}>
      {payments.map(({ recipient, amount }) => (
        <tr key={recipient}>
          <TableCell className="wrap-anywhere whitespace-normal">
            {isDid(recipient) && (
              <p>
                <Mention did={recipient} />
              </p>
            )}
            <code translate="no" className="text-xs">
              {recipient}
            </code>
          </TableCell>
          <TableCell>{formatTokens(amount)}</TableCell>
        </tr>
      ))}
    </Table>
  );
}

function PolicySwitch({ change: { policy, height } }: { change: SwitchVotingPower }): ReactNode {
  const { label, meaning } = describePolicy(policy);
  return (
    <p className="text-sm">
      <strong>{label}:</strong> {meaning} The switch happens at the first election after the proposal is executed
      {height > 0n && `, for validators that begin at height ${formatNumber(height)} or later`}.
    </p>
  );
}

/** Shows the whole key, because a vote must not rest on a prefix. */
function Slash({ slash: { validator, ppm } }: { slash: SlashValidator }): ReactNode {
  return (
    <>
      <p className="text-sm">
        {ppm > 0n
          ? `It jails this validator, and moves ${formatPpm(ppm)} of its stake into escrow, ` +
            "its delegators' included. An appeal can return that."
          : "It jails this validator, and takes none of its stake."}
      </p>
      <Copyable label="Validator" value={validator} />
    </>
  );
}

function Section({ title, children }: { title: string; children: ReactNode }): ReactNode {
  return (
    <Card aria-label={title}>
      <CardTitle>{title}</CardTitle>
      {children}
    </Card>
  );
}

function Missing(): ReactNode {
  const action = (
    <Button asChild variant="secondary">
      <Link href="/govern">All proposals</Link>
    </Button>
  );
  return <EmptyState icon={SearchX} title="There is no such proposal" action={action} />;
}

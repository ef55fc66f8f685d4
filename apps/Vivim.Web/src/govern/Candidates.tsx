import { isDid } from "@vivim/client/internal/protocol/did.ts";
import type { GetGovernanceResponse } from "@vivim/client/protos/governance_pb.js";
import type { CandidateEntry, ListCandidatesResponse, SlashEscrow } from "@vivim/client/protos/stake_pb.js";
import { VotingPower } from "@vivim/client/protos/transaction_pb.js";
import { type ReactNode, useState } from "react";
import { Link } from "wouter";
import { getViewer } from "../device/device.ts";
import { clock } from "../node/clock.ts";
import { formatNumber, formatTime, shortenId } from "../operate/format.ts";
import { Mention } from "../people/Name.tsx";
import { Badge } from "../ui/badge.tsx";
import { Button } from "../ui/button.tsx";
import { Table, TableCell } from "../ui/table.tsx";
import { Account } from "./Account.tsx";
import { DelegateDialog } from "./StakeDialogs.tsx";
import { formatPpm, formatTokens } from "./format.ts";
import { describeStatus, takesDelegation } from "./stake.ts";

type Props = { list: ListCandidatesResponse; overview: GetGovernanceResponse };

/** The candidates and the validators, the largest stake first. */
export function Candidates({ list, overview }: Props): ReactNode {
  const viewer = getViewer();
  const [chosen, setChosen] = useState<CandidateEntry>();
  return (
    <>
      <Table label="Candidates" columns={["Validator", "Stake", "Power"]}>
        {list.candidates.map((candidate) => (
          <Row
            key={candidate.validator}
            candidate={candidate}
            hasConduct={list.policy === VotingPower.REPUTATION}
            onDelegate={viewer && takesDelegation(candidate, viewer) ? () => setChosen(candidate) : undefined}
          />
        ))}
      </Table>
      {viewer && chosen && (
        <DelegateDialog did={viewer} candidate={chosen} overview={overview} onClose={() => setChosen(undefined)} />
      )}
    </>
  );
}

type RowProps = { candidate: CandidateEntry; hasConduct: boolean; onDelegate?: () => void };

function Row({ candidate, hasConduct, onDelegate }: RowProps): ReactNode {
  const { validator, operator, status, stake, ownStake, commissionPpm, power, conduct, escrow } = candidate;
  const { label, variant } = describeStatus(status);
  return (
    <tr className="align-top">
      <TableCell className="whitespace-normal">
        <div className="flex flex-wrap items-center gap-x-2 gap-y-1">
          <Account did={validator} /> <Badge variant={variant}>{label}</Badge>
        </div>
        {operator && operator !== validator && (
          <Note>Run by {isDid(operator) ? <Mention did={operator} /> : <Account did={operator} />}</Note>
        )}
        {escrow && <Escrow escrow={escrow} />}
        {onDelegate && (
          <Button
            size="sm"
            variant="secondary"
            className="mt-2"
            aria-label={`Delegate to ${shortenId(validator)}`}
            onClick={onDelegate}
          >
            Delegate
          </Button>
        )}
      </TableCell>
      <TableCell className="min-w-32 whitespace-normal">
        <span className="font-semibold">{formatTokens(stake)}</span>
        {operator && (
          <>
            <Note>Own {formatTokens(ownStake)}</Note>
            <Note>Commission {formatPpm(commissionPpm)}</Note>
          </>
        )}
      </TableCell>
      <TableCell className="whitespace-normal">
        <span className="font-semibold">{formatNumber(power)}</span>
        {candidate.isCapped && <Note>Capped until an election finds it signing</Note>}
        {hasConduct && <Note>Conduct {formatPpm(conduct)}</Note>}
      </TableCell>
    </tr>
  );
}

function Escrow({ escrow: { proposalId, amount, appealEndMs } }: { escrow: SlashEscrow }): ReactNode {
  const canAppeal = appealEndMs > clock.toNodeTime(Date.now());
  return (
    <Note>
      {formatTokens(amount)} in escrow by{" "}
      <Link href={`/govern/${proposalId}`} className="link">
        proposal {proposalId}
      </Link>
      . {canAppeal ? `Open to appeal until ${formatTime(appealEndMs)}.` : "The time for an appeal has ended."}
    </Note>
  );
}

function Note({ children }: { children: ReactNode }): ReactNode {
  return <p className="mt-0.5 text-xs text-muted-foreground">{children}</p>;
}

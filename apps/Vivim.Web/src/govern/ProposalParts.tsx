// What the list and a proposal's own page both show.
import { type GovernanceProposal, ProposalStage } from "@vivim/client/protos/governance_pb.js";
import { ArrowRight } from "lucide-react";
import type { ReactNode } from "react";
import { formatTime } from "../operate/format.ts";
import { neutralizeBidi } from "../text/plain.ts";
import { Badge } from "../ui/badge.tsx";
import { Countdown } from "./Countdown.tsx";
import { formatValue } from "./format.ts";
import { describeStage, isOpen } from "./stages.ts";

type Props = { proposal: GovernanceProposal };

/** The number and the stage, and when that stage ends or was reached. */
export function ProposalStatus({ proposal }: Props): ReactNode {
  const { id, stage, votingEndMs, executableMs, endedMs } = proposal;
  const { label, variant } = describeStage(stage);
  const endMs = stage === ProposalStage.VOTING ? votingEndMs : executableMs;
  return (
    <div className="flex items-center gap-2 text-sm text-muted-foreground">
      <span className="font-semibold">#{id}</span>
      <Badge variant={variant}>{label}</Badge>
      <span className="ms-auto">
        {isOpen(proposal) ? (
          <>
            Ends <Countdown timeMs={endMs} />
          </>
        ) : (
          formatTime(endedMs)
        )}
      </span>
    </div>
  );
}

/** The proposer's title. It may misstate the action, so it is quoted and never the heading. */
export function ProposalTitle({ proposal: { content, summary } }: Props): ReactNode {
  if (!content || content.title === summary) return null;
  return (
    <p className="overflow-hidden">
      “<bdi>{neutralizeBidi(content.title)}</bdi>”
    </p>
  );
}

/** The old and the new value, if the proposal changes a parameter. */
export function ValueChange({ proposal: { content, unit, oldValue } }: Props): ReactNode {
  if (content?.action.case !== "parameterChange") return null;
  return (
    <div role="group" aria-label="Change" className="flex flex-wrap items-center gap-2 text-sm tabular-nums">
      <span className="rounded-lg bg-muted px-2 py-1">
        <span className="text-muted-foreground">Old</span> {formatValue(unit, oldValue)}
      </span>{" "}
      <ArrowRight className="size-4 text-muted-foreground" />
      <span className="rounded-lg bg-accent px-2 py-1">
        <span className="text-muted-foreground">New</span>{" "}
        <strong>{formatValue(unit, content.action.value.value)}</strong>
      </span>
    </div>
  );
}

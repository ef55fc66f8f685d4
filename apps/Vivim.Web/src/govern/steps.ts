// A proposal's timeline: what has happened to it, and what still can.
import { type GovernanceProposal, ProposalStage } from "@vivim/client/protos/governance_pb.js";
import { formatNumber, formatTime } from "../operate/format.ts";
import { describeEnding, describeStage } from "./stages.ts";

/** One step. It has no `timeMs` if no clock decides it. */
export type Step = { label: string; isDone: boolean; timeMs?: bigint; note?: string };

/** Lists the steps in order. `height` is the chain's present one. */
export function listSteps(proposal: GovernanceProposal, height: bigint): Step[] {
  const { stage, proposedMs, proposedHeight, closedMs } = proposal;
  const proposed = {
    label: "Proposed",
    isDone: true,
    timeMs: proposedMs,
    note: `At height ${formatNumber(proposedHeight)}.`,
  };
  if (stage === ProposalStage.VOTING) return [proposed, ...listVotingSteps(proposal)];
  const closed = { label: "Voting ended", isDone: true, timeMs: closedMs };
  const rest = stage === ProposalStage.QUEUED ? listQueuedSteps(proposal) : listFinalSteps(proposal, height);
  const isCancelledEarly = stage === ProposalStage.CANCELLED && proposal.executableMs === 0n;
  return isCancelledEarly ? [proposed, ...rest] : [proposed, closed, ...rest];
}

function listVotingSteps({ expeditedEndMs, votingEndMs, executableMs }: GovernanceProposal): Step[] {
  const fastLane = `In the fast lane, yes from more than two thirds of the power ends it from ${formatTime(expeditedEndMs)} on.`;
  return [
    { label: "Voting ends", isDone: false, timeMs: votingEndMs, note: expeditedEndMs > 0n ? fastLane : undefined },
    { label: "Timelock ends", isDone: false, timeMs: executableMs, note: "At the earliest, and only if it passes." },
    { label: "Execution", isDone: false },
  ];
}

function listQueuedSteps({ executableMs, lapseMs }: GovernanceProposal): Step[] {
  return [
    { label: "Timelock ends", isDone: false, timeMs: executableMs },
    { label: "Execution", isDone: false, note: `It lapses unless it is executed by ${formatTime(lapseMs)}.` },
  ];
}

function listFinalSteps(proposal: GovernanceProposal, height: bigint): Step[] {
  const { stage, executableMs, endedMs, effectiveHeight } = proposal;
  const ending: Step = {
    label: describeStage(stage).label,
    isDone: true,
    timeMs: endedMs,
    note: describeEnding(proposal),
  };
  const hasWaited = executableMs > 0n && executableMs <= endedMs;
  const steps = hasWaited ? [{ label: "Timelock ended", isDone: true, timeMs: executableMs }, ending] : [ending];
  if (effectiveHeight === 0n) return steps;

  if (proposal.content?.action.case === "upgrade") {
    // A lack of signals moves the height, so passing it proves nothing.
    ending.note = `It planned the upgrade for height ${formatNumber(effectiveHeight)}.`;
    return steps;
  }
  const isDone = height >= effectiveHeight;
  const note = `From height ${formatNumber(effectiveHeight)}.`;
  return [...steps, { label: isDone ? "Took effect" : "Takes effect", isDone, note }];
}

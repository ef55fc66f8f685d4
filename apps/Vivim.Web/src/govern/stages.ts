// What a proposal's stage means.
import { type GovernanceProposal, ProposalStage } from "@vivim/client/protos/governance_pb.js";
import { describeCode } from "../node/errors.ts";

/** A stage in words, with the variant of its badge. */
export type StageLook = { label: string; variant: "default" | "secondary" | "success" | "warning" | "destructive" };

const STAGES: Partial<Record<ProposalStage, StageLook>> = {
  [ProposalStage.VOTING]: { label: "Voting", variant: "default" },
  [ProposalStage.QUEUED]: { label: "In timelock", variant: "warning" },
  [ProposalStage.EXECUTED]: { label: "Executed", variant: "success" },
  [ProposalStage.REJECTED]: { label: "Rejected", variant: "secondary" },
  [ProposalStage.VETOED]: { label: "Vetoed", variant: "destructive" },
  [ProposalStage.NO_QUORUM]: { label: "No quorum", variant: "secondary" },
  [ProposalStage.FAILED]: { label: "Failed", variant: "destructive" },
  [ProposalStage.CANCELLED]: { label: "Cancelled", variant: "secondary" },
  [ProposalStage.LAPSED]: { label: "Lapsed", variant: "secondary" },
};

const OUTLOOKS: Partial<Record<ProposalStage, string>> = {
  [ProposalStage.QUEUED]: "With these votes it would pass.",
  [ProposalStage.REJECTED]: "With these votes it would be rejected.",
  [ProposalStage.VETOED]: "With these votes it would be vetoed.",
  [ProposalStage.NO_QUORUM]: "It has no quorum yet.",
};

const ENDINGS: Partial<Record<ProposalStage, string>> = {
  [ProposalStage.REJECTED]: "Too few voted yes.",
  [ProposalStage.VETOED]: "The deposit went to the treasury.",
  [ProposalStage.NO_QUORUM]: "Too few voted.",
  [ProposalStage.CANCELLED]: "Another proposal cancelled it.",
  [ProposalStage.LAPSED]: "Nobody executed it in time.",
};

/** Only a proposal's action fails with these receipt codes, so the first feed need not load them. */
const FAILURES: Record<string, string> = {
  PARAMETERS_CONFLICT: "The new value did not fit another parameter, or a scheduled change.",
  TREASURY_LIMIT: "The payment exceeded what the treasury may spend in 30 days.",
  UPGRADE_IMPOSSIBLE: "The version was not the next one.",
  SCHEDULE_IMPOSSIBLE: "The height was too far ahead, or too many changes were scheduled.",
  CANCEL_TOO_LATE: "The proposal to cancel had already ended.",
  TOO_FEW_CANDIDATES: "Too few validators would have been left.",
  SLASH_PENDING: "An earlier slash of this validator was still in escrow.",
  SLASH_UNKNOWN: "That slash was not in escrow, or the time for an appeal had ended.",
};

/** Whether a proposal is being voted on, or waits for its timelock. */
export function isOpen({ stage }: GovernanceProposal): boolean {
  return stage === ProposalStage.VOTING || stage === ProposalStage.QUEUED;
}

/** Names a stage. A newer node may send one that has no name here. */
export function describeStage(stage: ProposalStage): StageLook {
  return STAGES[stage] ?? { label: "Unknown", variant: "secondary" };
}

/** Says what closing the voting now would give. Undefined once it is closed. */
export function describeOutlook({ outlook }: GovernanceProposal): string | undefined {
  return OUTLOOKS[outlook];
}

/** Says why a proposal has ended without an effect. */
export function describeEnding({ stage, failure }: GovernanceProposal): string | undefined {
  return stage === ProposalStage.FAILED ? (FAILURES[failure] ?? describeCode(failure)) : ENDINGS[stage];
}

/** Joins the open proposals with pages of all, which may be of another height. Open ones come first, newest first. */
export function mergeProposals(open: GovernanceProposal[], listed: GovernanceProposal[]): GovernanceProposal[] {
  // A final stage is final, so it wins. Of two open copies, that in `open` is refreshed more often.
  const copies = [...listed, ...open, ...listed.filter((proposal) => !isOpen(proposal))];
  const merged = [...new Map(copies.map((proposal) => [proposal.id, proposal])).values()];
  return merged.sort((a, b) => Number(isOpen(b)) - Number(isOpen(a)) || Number(b.id - a.id));
}

// What the sources of voting power and the states of a candidate mean.
import { type CandidateEntry, CandidateStatus } from "@vivim/client/protos/stake_pb.js";
import { VotingPower } from "@vivim/client/protos/transaction_pb.js";
import { formatTokens, parseTokens } from "./format.ts";
import type { StageLook } from "./stages.ts";

type Policy = { label: string; meaning: string };

const POLICIES: Partial<Record<VotingPower, Policy>> = {
  [VotingPower.AUTHORITY]: {
    label: "Authority",
    meaning: "The validators decide who validates, and with what power. Stake gives no power.",
  },
  [VotingPower.STAKE]: {
    label: "Stake",
    meaning: "The candidates with the most stake validate, and their power follows their stake.",
  },
  [VotingPower.REPUTATION]: {
    label: "Reputation",
    meaning: "The validators decide who validates. Power follows conduct, which grows by signing blocks.",
  },
};

const STATUSES: Partial<Record<CandidateStatus, StageLook>> = {
  [CandidateStatus.ELIGIBLE]: { label: "Eligible", variant: "success" },
  [CandidateStatus.UNREGISTERED]: { label: "Not a candidate", variant: "secondary" },
  [CandidateStatus.UNDERFUNDED]: { label: "Underfunded", variant: "warning" },
  [CandidateStatus.JAILED]: { label: "Jailed", variant: "destructive" },
  [CandidateStatus.TOMBSTONED]: { label: "Signed twice", variant: "destructive" },
};

/** Names a source of voting power. A newer node may send one that has no name here. */
export function describePolicy(policy: VotingPower): Policy {
  return POLICIES[policy] ?? { label: "Unknown", meaning: "This app does not know this source of voting power." };
}

/** Names a candidate's status. A newer node may send one that has no name here. */
export function describeStatus(status: CandidateStatus): StageLook {
  return STATUSES[status] ?? { label: "Unknown", variant: "secondary" };
}

/** Whether a candidate may take a delegation from this person. Only its operator can refill an underfunded pool. */
export function takesDelegation({ status, operator, escrow }: CandidateEntry, did: string): boolean {
  if (escrow) return false;
  if (status === CandidateStatus.UNDERFUNDED) return operator === did;
  return operator !== "" && (status === CandidateStatus.ELIGIBLE || status === CandidateStatus.JAILED);
}

/** Reads a typed amount of at most `limit` units, or says what is wrong. It refuses 0, which would undelegate all. */
export function checkAmount(typed: string, limit: bigint): { amount: bigint } | { problem: string } {
  const amount = parseTokens(typed);
  if (amount === undefined) return { problem: "Enter a number such as 1250.5, with at most 6 decimals and no commas." };
  // In many countries, a point separates thousands.
  const text = typed.trim();
  if (/^[1-9]\d{0,2}\.\d{3}$/.test(text)) {
    const small = text.endsWith("0") ? Number(text) : `${text}0`;
    return { problem: `${text} can mean two amounts. Enter ${small} or ${text.replace(".", "")}.` };
  }
  if (amount === 0n) return { problem: "Enter more than 0." };
  return amount > limit ? { problem: `You have only ${formatTokens(limit)} for this.` } : { amount };
}

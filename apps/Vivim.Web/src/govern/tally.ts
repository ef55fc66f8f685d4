// Where a proposal's votes stand against its thresholds. The comparisons are those of the ledger's Tally.
import type { GovernanceProposal } from "@vivim/client/protos/governance_pb.js";

const MILLION = 1_000_000n;

/** A threshold. `mark` is where it lies with the present votes, as a share of the electorate. */
export type Threshold = { mark: number; isMet: boolean };

/** `cast` is the power that has voted. A met `veto` defeats the proposal. */
export type Tally = { cast: bigint; quorum: Threshold; majority: Threshold; veto: Threshold };

/** A power as a share of the electorate, from 0 to 1. */
export function getShare(power: bigint, electorate: bigint): number {
  return electorate === 0n ? 0 : Number(power) / Number(electorate);
}

/** Measures the votes against the thresholds. */
export function computeTally(proposal: GovernanceProposal): Tally {
  const { electorate, yes, no, abstain, veto, quorumPpm, thresholdPpm, vetoPpm, needsSupermajority } = proposal;
  const cast = yes + no + abstain + veto;
  const getMark = (ppm: bigint, base: bigint) => getShare(ppm * base, MILLION * electorate);
  return {
    cast,
    quorum: { mark: getMark(quorumPpm, electorate), isMet: MILLION * cast >= quorumPpm * electorate },
    majority: {
      mark: Math.max(getMark(thresholdPpm, cast - abstain), needsSupermajority ? 2 / 3 : 0),
      isMet: MILLION * yes > thresholdPpm * (cast - abstain) && (!needsSupermajority || 3n * yes > 2n * electorate),
    },
    veto: { mark: getMark(vetoPpm, cast), isMet: MILLION * veto > vetoPpm * cast },
  };
}

import { deepEqual, equal } from "node:assert/strict";
import { test } from "node:test";
import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { GovernanceProposalSchema, ParameterUnit, ProposalStage } from "@vivim/client/protos/governance_pb.js";
import { formatTokens, formatValue, formatWait, parseTokens } from "../src/govern/format.ts";
import { describeEnding, mergeProposals } from "../src/govern/stages.ts";
import { checkAmount } from "../src/govern/stake.ts";
import { listSteps } from "../src/govern/steps.ts";
import { computeTally } from "../src/govern/tally.ts";

type Fields = Extract<MessageInitShape<typeof GovernanceProposalSchema>, { $typeName?: undefined }>;

const createProposal = (fields: Fields) =>
  create(GovernanceProposalSchema, {
    electorate: 1_000n,
    quorumPpm: 334_000n,
    thresholdPpm: 500_000n,
    vetoPpm: 334_000n,
    ...fields,
  });

const tallyOf = (fields: Fields) => computeTally(createProposal(fields));

/** The labels of the steps, with those to come in brackets. */
function describeSteps(fields: Fields, height = 0n): string {
  const steps = listSteps(createProposal(fields), height);
  return steps.map(({ label, isDone }) => (isDone ? label : `[${label}]`)).join(", ");
}

test("amounts and parameters are never rounded", () => {
  equal(formatTokens(0n), "0 VIV");
  equal(formatTokens(10n), "0.00001 VIV");
  equal(formatTokens(2n ** 63n - 1n), "9,223,372,036,854.775807 VIV");
  equal(formatValue(ParameterUnit.PARTS_PER_MILLION, 334_001n), "33.4001%");
  equal(formatValue(ParameterUnit.MILLISECONDS, 259_200_000n), "3 d");
  equal(formatValue(ParameterUnit.MILLISECONDS, 90_000n), "90 s");
  equal(formatValue(ParameterUnit.MILLISECONDS, 1_250n), "1,250 ms");
});

test("a typed amount is read exactly, or not at all", () => {
  deepEqual([" 12 ", "0.000001", ".5", "3."].map(parseTokens), [12_000_000n, 1n, 500_000n, 3_000_000n]);
  equal(parseTokens("9223372036854.775807"), 2n ** 63n - 1n);
  for (const typed of ["", ".", "1,500", "1 500", "-1", "1e3", "0x10", "0.0000001", "1.2.3", "1".repeat(14)]) {
    equal(parseTokens(typed), undefined, typed);
  }
});

test("an amount to bond or unbond is above 0 and within the limit", () => {
  deepEqual(checkAmount("2", 2_000_000n), { amount: 2_000_000n });
  deepEqual(checkAmount("2.000001", 2_000_000n), { problem: "You have only 2 VIV for this." });
  deepEqual(checkAmount("1.000", 2_000_000n), { problem: "1.000 can mean two amounts. Enter 1 or 1000." });
  deepEqual(checkAmount("1.2340", 2_000_000n), { amount: 1_234_000n });
  deepEqual(checkAmount("0.0", 2_000_000n), { problem: "Enter more than 0." });
});

test("a wait is roughly right, and never negative", () => {
  const waits = [-5_000, 1_000, 119_000, 47 * 3_600_000, 7 * 86_400_000].map(formatWait);
  deepEqual(waits, ["any moment", "in 1 second", "in 119 seconds", "in 47 hours", "in 7 days"]);
});

test("the quorum may be met exactly, but majority and veto must be exceeded", () => {
  equal(tallyOf({ abstain: 333n }).quorum.isMet, false);
  equal(tallyOf({ abstain: 334n }).quorum.isMet, true);
  equal(tallyOf({ yes: 200n, no: 100n, veto: 100n }).majority.isMet, false);
  equal(tallyOf({ yes: 201n, no: 200n, abstain: 500n }).majority.isMet, true);
  equal(tallyOf({ abstain: 666n, veto: 334n }).veto.isMet, false);
  equal(tallyOf({ abstain: 665n, veto: 335n }).veto.isMet, true);
});

test("the majority's mark follows the votes, unless a supermajority asks for more", () => {
  deepEqual(tallyOf({ yes: 300n, no: 100n, abstain: 600n }).majority, { mark: 0.2, isMet: true });
  deepEqual(tallyOf({ yes: 666n, needsSupermajority: true }).majority, { mark: 2 / 3, isMet: false });
  equal(tallyOf({ yes: 667n, needsSupermajority: true }).majority.isMet, true);
});

test("a timeline has only the steps that its proposal took, or still can take", () => {
  const closed = "Proposed, Voting ended";
  equal(describeSteps({ stage: ProposalStage.VOTING }), "Proposed, [Voting ends], [Timelock ends], [Execution]");
  equal(describeSteps({ stage: ProposalStage.QUEUED }), `${closed}, [Timelock ends], [Execution]`);
  equal(describeSteps({ stage: ProposalStage.VETOED, endedMs: 5n }), `${closed}, Vetoed`);
  equal(describeSteps({ stage: ProposalStage.CANCELLED, executableMs: 9n, endedMs: 5n }), `${closed}, Cancelled`);
  equal(describeSteps({ stage: ProposalStage.CANCELLED, endedMs: 5n }), "Proposed, Cancelled");

  const executed = { stage: ProposalStage.EXECUTED, executableMs: 5n, endedMs: 5n, effectiveHeight: 40n };
  equal(describeSteps(executed, 39n), `${closed}, Timelock ended, Executed, [Takes effect]`);
  equal(describeSteps(executed, 40n), `${closed}, Timelock ended, Executed, Took effect`);
  const upgrade: Fields = { ...executed, content: { action: { case: "upgrade", value: { version: 4 } } } };
  equal(describeSteps(upgrade, 50n), `${closed}, Timelock ended, Executed`);
});

test("a failed action is explained, also by a code that the app does not know", () => {
  const describe = (failure: string) => describeEnding(createProposal({ stage: ProposalStage.FAILED, failure }));
  equal(describe("UPGRADE_IMPOSSIBLE"), "The version was not the next one.");
  equal(describe("NEWER_CODE"), "The chain refused this action: NEWER_CODE.");
});

test("open proposals come first, and of two copies the later one counts", () => {
  const { VOTING, QUEUED, EXECUTED } = ProposalStage;
  const createAll = (...pairs: [bigint, ProposalStage][]) => pairs.map(([id, stage]) => createProposal({ id, stage }));
  const open = createAll([3n, QUEUED], [2n, QUEUED], [1n, VOTING]);
  const listed = createAll([4n, EXECUTED], [3n, EXECUTED], [2n, VOTING]);
  deepEqual(mergeProposals(open, listed), createAll([2n, QUEUED], [1n, VOTING], [4n, EXECUTED], [3n, EXECUTED]));
});

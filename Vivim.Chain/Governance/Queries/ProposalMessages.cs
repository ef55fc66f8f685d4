using Vivim.Ledger.Execution.Governance;
using Vivim.Ledger.State;
using Vivim.Protocol;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Chain.Governance.Queries;

/// <summary>Proposals and their electors, as the API shows them.</summary>
internal static class ProposalMessages
{
    public static V1.GovernanceProposal Describe(ProposalRecord proposal, IStateReader state)
    {
        var content = proposal.ReadContent(state);
        var action = SubmitProposalAction.FromMessage(content).Action;
        var tally = proposal.Tally;
        var isVoting = proposal.Stage == V1.ProposalStage.Voting;
        return new V1.GovernanceProposal
        {
            Id = proposal.Id,
            TransactionId = proposal.TransactionId.ToString(),
            Proposer = proposal.Proposer.ToString(),
            Content = content,
            Summary = ActionSummary.Of(action),
            Stage = proposal.Stage,
            Failure = proposal.Failure == ReceiptCode.Ok ? "" : UpperSnakeCase.Of($"{proposal.Failure}"),
            Electorate = tally.Electorate,
            Yes = tally.Yes,
            No = tally.No,
            Abstain = tally.Abstain,
            Veto = tally.Veto,
            QuorumPpm = tally.QuorumPpm,
            ThresholdPpm = tally.ThresholdPpm,
            VetoPpm = tally.VetoPpm,
            NeedsSupermajority = tally.NeedsSupermajority,
            Outlook = isVoting ? proposal.Outlook : V1.ProposalStage.Unspecified,
            ProposedHeight = proposal.ProposedHeight,
            ProposedMs = proposal.ProposedMs,
            ExpeditedEndMs = proposal.ExpeditedEndMs,
            VotingEndMs = proposal.VotingEndMs,
            ClosedMs = proposal.ClosedMs,
            ExecutableMs = isVoting ? proposal.DueMs + proposal.OutlookTimelockMs : proposal.ExecutableMs,
            LapseMs = proposal.LapseMs,
            EndedMs = proposal.EndedMs,
            Unit = action is GovernanceAction.ChangeParameter change ? ParameterRegistry.GetUnit(change.Name) : default,
            OldValue = proposal.OldValue,
            EffectiveHeight = proposal.EffectiveHeight,
        };
    }

    public static V1.ElectorEntry Describe(Elector elector, IStateReader state) => new()
    {
        Elector = elector.Did.ToString(),
        Weight = elector.Weight,
        Choice = elector.Choice,
        Voter = Electorate.FindVoter(state, elector.Did.Key)?.ToString() ?? "",
    };
}

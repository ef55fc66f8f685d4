using Vivim.Cli.Output;
using Vivim.Protocol;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Governing;

/// <summary>How parameters and proposals are shown to people.</summary>
internal static class ProposalOutput
{
    public static string NameOf(V1.ProposalStage stage) => KebabCase.Of($"{stage}");

    public static void Print(Page page, V1.GovernanceProposal proposal)
    {
        var content = proposal.Content;
        page.Fields(
        [
            ("proposal", proposal.Id),
            ("action", proposal.Summary),
            ("title", content.Title == proposal.Summary ? null : content.Title),
            ("change", content.ParameterChange is { } change ? DescribeChange(proposal, change) : null),
            ("recipients", content.DistributeRewards?.Recipients.Select(DescribePayment)),
            ("stage", DescribeStage(proposal)),
            ("votes", DescribeVotes(proposal)),
            ("needs", proposal.Stage == V1.ProposalStage.Voting ? DescribeThresholds(proposal) : null),
            ("timeline", ListSteps(proposal)),
            ("proposer", proposal.Proposer),
            ("deposit", TokenAmount.Format(content.Deposit)),
        ]);
        if (content.Description.Length > 0) page.Quote(content.Description);
    }

    public static void Print(Page page, IEnumerable<V1.ElectorEntry> electors) => page.Table(
        ["validator", "weight", "vote", "appointed voter"],
        electors.Select(elector => (object?[])
        [
            elector.Elector,
            elector.Weight,
            elector.Choice == V1.VoteChoice.Unspecified ? "" : KebabCase.Of($"{elector.Choice}"),
            elector.Voter,
        ]));

    public static void Print(Page page, V1.GetGovernanceResponse governance)
    {
        page.Table(
            ["parameter", "value", "a proposal may set", "meaning"],
            governance.Parameters.Select(parameter => (object?[])
            [
                parameter.Name,
                Parameter.Format(parameter.Unit, parameter.Value),
                DescribeBounds(parameter),
                parameter.Description,
            ]));
        if (!governance.HasTokens)
        {
            page.Line($"No proposal can change them, because {governance.ActivationHint}");
            return;
        }

        var spendable = TokenAmount.Format(governance.Spendable);
        page.Line($"* needs yes from more than two thirds of the voting power");
        page.Fields(
        [
            ("supply", TokenAmount.Format(governance.Supply)),
            ("treasury", $"{TokenAmount.Format(governance.Treasury)}, of which {spendable} can be spent now"),
            ("next deposit", TokenAmount.Format(governance.NextDeposit)),
            ("height", $"{governance.Height}, in epoch {governance.Epoch}"),
            ("scheduled", governance.Scheduled.Count == 0 ? null : governance.Scheduled.Select(DescribeScheduled)),
        ]);
        if (governance.Upgrade is { } upgrade) Print(page, upgrade, governance.Height);
    }

    public static void Print(Page page, V1.PlannedUpgrade upgrade, ulong height) => page.Fields(
    [
        ("upgrade", $"to rules-version {upgrade.Version} at height {upgrade.Height}, in {upgrade.Height - height} heights"),
        ("postponed", upgrade.Postponements == 0 ? null : $"{upgrade.Postponements} times, for lack of signals"),
        ("signals", upgrade.Signals.Prepend($"a power of {upgrade.SignalledPower}, and {upgrade.NeededPower} is needed")),
        ("this node", upgrade.IsSupported ? "has these rules" : "LACKS these rules: upgrade it, or it ends at that height"),
    ]);

    public static string DescribeVotes(V1.GovernanceProposal proposal) =>
        $"yes {proposal.Yes}, no {proposal.No}, abstain {proposal.Abstain}, veto {proposal.Veto}, of {proposal.Electorate}";

    public static string DescribeStage(V1.GovernanceProposal proposal) => proposal.Stage switch
    {
        V1.ProposalStage.Voting when proposal.Outlook == V1.ProposalStage.Queued => "voting, and passing so far",
        V1.ProposalStage.Voting when proposal.Outlook == V1.ProposalStage.NoQuorum => "voting, without a quorum so far",
        V1.ProposalStage.Voting => $"voting, and {NameOf(proposal.Outlook)} so far",
        V1.ProposalStage.Failed => $"failed with {proposal.Failure}",
        V1.ProposalStage.Executed when proposal.EffectiveHeight > 0 => $"executed, for height {proposal.EffectiveHeight}",
        var stage => NameOf(stage),
    };

    private static string DescribeChange(V1.GovernanceProposal proposal, V1.ChangeParameter change) =>
        $"from {Parameter.Format(proposal.Unit, proposal.OldValue)} to {Parameter.Format(proposal.Unit, change.Value)}";

    private static string DescribePayment(V1.PaymentEntry payment) =>
        $"{TokenAmount.Format(payment.Amount)} to {payment.Recipient}";

    private static string DescribeThresholds(V1.GovernanceProposal proposal) =>
        $"a turnout of {FormatShare(proposal.QuorumPpm)}, more than {FormatShare(proposal.ThresholdPpm)} yes, "
        + $"at most {FormatShare(proposal.VetoPpm)} vetoes"
        + (proposal.NeedsSupermajority ? ", and yes from more than two thirds of all" : "");

    private static IEnumerable<string> ListSteps(V1.GovernanceProposal proposal)
    {
        var isVoting = proposal.Stage == V1.ProposalStage.Voting;
        yield return $"{UtcTime.Of(proposal.ProposedMs)}  proposed";
        if (isVoting && proposal.ExpeditedEndMs > 0)
        {
            yield return $"{UtcTime.Of(proposal.ExpeditedEndMs)}  two thirds can close the voting early";
        }

        yield return isVoting
            ? $"{UtcTime.Of(proposal.VotingEndMs)}  voting ends"
            : $"{UtcTime.Of(proposal.ClosedMs)}  voting closed";
        if (proposal.EndedMs > 0)
        {
            yield return $"{UtcTime.Of(proposal.EndedMs)}  {NameOf(proposal.Stage)}";
        }
        else
        {
            yield return $"{UtcTime.Of(proposal.ExecutableMs)}  timelock ends{(isVoting ? ", if it passes" : "")}";
        }
    }

    private static string DescribeBounds(V1.ParameterEntry parameter) => parameter.IsFixed
        ? "fixed"
        : $"{Parameter.Format(parameter.Unit, parameter.Min)} to {Parameter.Format(parameter.Unit, parameter.Max)}"
            + (parameter.NeedsSupermajority ? " *" : "");

    private static string DescribeScheduled(V1.ScheduledChange change) =>
        $"proposal {change.ProposalId} will "
        + ActionSummary.Of(new GovernanceAction.ChangeParameter(change.Name, change.Value, change.Height));

    private static string FormatShare(ulong ppm) => Parameter.Format(V1.ParameterUnit.PartsPerMillion, ppm);
}

using Vivim.Cli.Output;
using Vivim.Protocol;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Governing;

/// <summary>How candidates and delegations are shown to people.</summary>
internal static class StakeOutput
{
    public static void Print(Page page, V1.ListCandidatesResponse listed)
    {
        page.Fields(
        [
            ("voting power", $"by {NameOf(listed.Policy)}, since height {listed.SinceHeight}"),
            ("switch", listed.NextPolicy is { } next ? DescribeSwitch(next) : null),
            ("height", $"{listed.Height}; the epoch ends at {listed.ElectionHeight}"),
            ("bonded", TokenAmount.Format(listed.Bonded)),
            ("own stake needed", TokenAmount.Format(listed.MinSelfStake)),
        ]);
        var hasConduct = listed.Policy == V1.VotingPower.Reputation;
        page.Table(
            ["validator", "status", "power", "stake", "own stake", "commission", hasConduct ? "conduct" : ""],
            listed.Candidates.Select(candidate => (object?[])
            [
                candidate.Validator,
                NameOf(candidate.Status),
                candidate.Power,
                TokenAmount.Format(candidate.Stake),
                TokenAmount.Format(candidate.OwnStake),
                FormatShare(candidate.CommissionPpm),
                hasConduct ? FormatShare(candidate.Conduct) : "",
            ]));
        foreach (var candidate in listed.Candidates)
        {
            if (candidate.IsCapped) PowerWarnings.ShowCap(page, candidate.Validator);
            if (candidate.Escrow is not { } escrow) continue;
            page.Line($"{TokenAmount.Format(escrow.Amount)} of {candidate.Validator} is in escrow.");
            page.Line(
                $"  Appeal before {UtcTime.Of(escrow.AppealEndMs)}, with: vivim gov propose appeal {escrow.ProposalId}");
        }
    }

    public static void Print(Page page, V1.GetStakeResponse stake)
    {
        var bonded = stake.Delegations.Select(one => (object?[])
            [one.Validator, TokenAmount.Format(one.Amount), $"bonded; the candidate is {NameOf(one.Status)}"]);
        var unbonding = stake.Unbonding.Select(one => (object?[])
            [one.Validator, TokenAmount.Format(one.Amount), DescribeRelease(one)]);
        if (stake.Delegations.Count + stake.Unbonding.Count == 0) page.Line($"Nothing is bonded or unbonding.");
        else page.Table(["validator", "amount", "state"], bonded.Concat(unbonding));
    }

    private static string DescribeRelease(V1.UnbondingEntry entry) => entry.IsReleased
        ? "ready to withdraw"
        : $"unbonding until height {entry.ReleaseHeight} and {UtcTime.Of(entry.ReleaseMs)}";

    private static string DescribeSwitch(V1.SwitchVotingPower next) =>
        $"to {NameOf(next.Policy)}, " + (next.Height == 0 ? "when the epoch ends" : $"not before height {next.Height}");

    private static string NameOf(Enum value) => KebabCase.Of($"{value}");

    private static string FormatShare(ulong ppm) => Parameter.Format(V1.ParameterUnit.PartsPerMillion, ppm);
}

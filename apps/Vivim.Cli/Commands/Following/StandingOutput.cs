using Vivim.Cli.Output;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Following;

/// <summary>Prints a person's standing (docs/guides/moderation.md#reputation).</summary>
internal static class StandingOutput
{
    private const int MinTrustedPoints = 30;

    public static void PrintSummary(Page page, V1.PersonStanding standing)
    {
        var verdict = standing switch
        {
            { IsTrusted: true } => "trusted",
            { IsNew: true } => "new",
            { Basis: not V1.TrustBasis.Unspecified, Points: < MinTrustedPoints } => $"trusted only from {MinTrustedPoints}",
            _ => "not trusted",
        };
        var about = standing.RegistrationIsEstimate ? "about " : "";
        page.Fields(
        [
            ("standing here", $"{standing.Points} points, {verdict}"),
            ("basis of trust", Describe(standing.Basis)),
            ("registered", $"{about}{UtcTime.Of(standing.RegisteredMs)}, at height {standing.RegistrationHeight}"),
            ("trusted repliers", standing.Replies.Count),
            ("upheld labels", standing.UpheldLabels),
        ]);
    }

    public static void PrintEvidence(Page page, V1.PersonStanding standing)
    {
        page.Line($"");
        PrintSummary(page, standing);
        foreach (var reply in standing.Replies)
        {
            page.Line($"+{reply.Points} for the reply {reply.Post}");
            page.Line($"    by {reply.Author}{(reply.Follows ? ", a follower" : "")}");
        }

        foreach (var label in standing.Labels)
        {
            page.Line($"The label {label.Value} is on {(label.Post.Length > 0 ? label.Post : "the account")}");
            page.Line($"    by {label.Labeler}: {label.Reason}");
        }

        var earned =
            $"{standing.BasisPoints} for the basis, {standing.AgePoints} for age, {standing.ReplyPoints} for replies";
        page.Line($"The points are {earned} and {standing.LabelPoints} for labels.");
    }

    public static string Describe(V1.TrustBasis basis) => basis switch
    {
        V1.TrustBasis.Unspecified => "none",
        V1.TrustBasis.Seed => "named in reputation.seeds",
        V1.TrustBasis.Operator => "operates a validator",
        V1.TrustBasis.Founder => "the founder: the oldest active account",
        V1.TrustBasis.Invited => "invited, and answered and followed by trusted people",
        V1.TrustBasis.Endorsed => "answered and followed by trusted people",
        _ => $"{basis}",
    };
}

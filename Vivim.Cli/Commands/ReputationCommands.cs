using System.CommandLine;
using Vivim.Cli.Output;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands;

/// <summary><c>vivim reputation show|explain|rings</c> (docs/guides/reputation.md).</summary>
internal static class ReputationCommands
{
    private const int MaxSources = 1_000;
    private const int PrintedMembers = 10;

    public static Command Build(CommandRunner vivim) =>
        new("reputation", "People's scores, and rings of fake accounts")
    {
        Show(vivim),
        Explain(vivim),
        Rings(vivim),
    };

    private static Command Show(CommandRunner vivim)
    {
        var who = IdentityCommands.WhoOrSelf();
        return vivim.Run(
            new("show", "Show a person's score") { who },
            (context, cancellationToken) => ShowAsync(context, context.Arguments.GetValue(who), 0, PrintScore, cancellationToken));
    }

    private static Command Explain(CommandRunner vivim)
    {
        var who = IdentityCommands.WhoOrSelf();
        var limit = LimitOption.Of("Follows to cite, those that give most; at most 1,000 are shown", usual: 20);
        var command = new Command("explain", "Show the follows from which a person's score is computed") { who, limit };
        return vivim.Run(command, (context, cancellationToken) =>
        {
            var sources = (uint)Math.Min(context.Arguments.GetValue(limit), MaxSources);
            return ShowAsync(context, context.Arguments.GetValue(who), sources, PrintExplanation, cancellationToken);
        });
    }

    private static Command Rings(CommandRunner vivim) => vivim.Operate(
        new("rings", "List the suspected rings of fake accounts, as an operator"),
        (client, key) => client.OperateReputation(key),
        async (reputation, context, cancellationToken) =>
        {
            var found = await reputation.ListRingsAsync(cancellationToken);
            context.Terminal.Show(found, page => PrintRings(page, found));
            if (found.Seeds > 0) return;
            context.Terminal.Remark($"The node has no seed accounts, so no ring is found. Set reputation.seeds.");
        });

    private static async Task<int> ShowAsync(
        CommandContext context,
        string? who,
        uint sources,
        Action<Page, V1.ReputationScore> print,
        CancellationToken cancellationToken)
    {
        var person = await context.ResolveOrSelfAsync(who, cancellationToken);
        var score = await context.Client.GetScoreAsync(person, sources, cancellationToken);
        context.Terminal.Show(score, page => print(page, score));
        if (score.Seeds == 0)
        {
            context.Terminal.Remark(
                $"All scores are 0 until somebody has a base. See: vivim gov appoint, vivim domain claim, vivim stake delegate");
        }

        return ExitCodes.Success;
    }

    private static void PrintScore(Page page, V1.ReputationScore score) => page.Fields(
    [
        ("person", score.Did),
        ("score", score.Score),
        ("followers", score.Followers),
        ("height", score.Height),
    ]);

    private static void PrintExplanation(Page page, V1.ReputationScore score)
    {
        PrintScore(page, score);
        page.Fields([("root of all scores", score.Root)]);
        if (score.Sources.Count > 0)
        {
            page.Table(
                ["event", "follower", "their score", "following", "share"],
                score.Sources.Select(
                    source => (object?[])[source.Cursor, source.Follower, source.Score, source.Following, source.Share]));
        }

        var cited = score.Sources.Sum(source => (decimal)source.Share);
        page.Line(
            $"The base is {score.OperatorBase} as an operator, {score.DomainBase} for a domain and {score.StakeBase} for stake.");
        page.Line($"Each step adds that base, {cited} from these followers and {score.OtherShares} from others.");
        page.Line($"It takes away {score.Decay}, a quarter of the score.");
    }

    private static void PrintRings(Page page, V1.ListRingsResponse found)
    {
        page.Line($"Suspected rings at height {found.Height}: {found.Total}");
        foreach (var ring in found.Rings)
        {
            page.Line(
                $"{ring.Size} accounts get {ring.InsideFollows} follows from each other, and {ring.OutsideFollows} from outside:");
            foreach (var member in ring.Members.Take(PrintedMembers)) page.Line($"  {member}");
            if (ring.Size > PrintedMembers) page.Line($"  and {ring.Size - PrintedMembers} more; see --json");
        }
    }
}

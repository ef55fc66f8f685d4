using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Client;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands;

/// <summary><c>vivim reputation show|explain|rings</c> (docs/guides/reputation.md).</summary>
internal static class ReputationCommands
{
    private const int MaxSources = 1_000;
    private const int PrintedMembers = 10;

    public static Command Build(CommandRunner vivim) =>
        new("reputation", "People's scores and rings of fake accounts, for operators")
    {
        Show(vivim),
        Explain(vivim),
        Rings(vivim),
    };

    private static Command Show(CommandRunner vivim)
    {
        var who = IdentityCommands.Who("WHO");
        return Operate(vivim, new("show", "Show a person's score") { who }, async (reputation, context, cancellationToken) =>
        {
            var person = await context.FindForReadingAsync(context.Arguments.GetRequiredValue(who), cancellationToken);
            var score = await reputation.GetAsync(person, maxSources: 0, cancellationToken);
            context.Terminal.Show(score, page => PrintScore(page, score));
            WarnWithoutSeeds(context.Terminal, score.Seeds);
        });
    }

    private static Command Explain(CommandRunner vivim)
    {
        var who = IdentityCommands.Who("WHO");
        var limit = LimitOption.Of("Follows to cite, those that give most; at most 1,000 are shown", usual: 20);
        var command = new Command("explain", "Show the follows from which a person's score is computed") { who, limit };
        return Operate(vivim, command, async (reputation, context, cancellationToken) =>
        {
            var person = await context.FindForReadingAsync(context.Arguments.GetRequiredValue(who), cancellationToken);
            var sources = (uint)Math.Min(context.Arguments.GetValue(limit), MaxSources);
            var score = await reputation.GetAsync(person, sources, cancellationToken);
            context.Terminal.Show(score, page => PrintExplanation(page, score));
            WarnWithoutSeeds(context.Terminal, score.Seeds);
        });
    }

    private static Command Rings(CommandRunner vivim) =>
        Operate(vivim, new("rings", "List the suspected rings of fake accounts"), async (reputation, context, cancellationToken) =>
        {
            var found = await reputation.ListRingsAsync(cancellationToken);
            context.Terminal.Show(found, page => PrintRings(page, found));
            WarnWithoutSeeds(context.Terminal, found.Seeds);
        });

    private static Command Operate(
        CommandRunner vivim, Command command, Func<ReputationOperator, CommandContext, CancellationToken, Task> body) =>
        vivim.Operate(command, (client, key) => client.OperateReputation(key), body);

    private static void PrintScore(Page page, V1.ReputationScore score) => page.Fields(
    [
        ("person", score.Did),
        ("score", score.Score),
        ("followers", score.Followers),
        ("in a ring", score.InRing ? "suspected" : "no"),
        ("height", score.Height),
    ]);

    private static void PrintExplanation(Page page, V1.ReputationScore score)
    {
        PrintScore(page, score);
        page.Table(
            ["event", "follower", "their score", "following", "share"],
            score.Sources.Select(
                source => (object?[])[source.Cursor, source.Follower, source.Score, source.Following, source.Share]));
        var cited = score.Sources.Sum(source => (decimal)source.Share);
        page.Line(
            $"Each round adds {score.Base} as a seed, {cited} from these followers and {score.OtherShares} from others.");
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

    private static void WarnWithoutSeeds(Terminal terminal, uint seeds)
    {
        if (seeds == 0)
            terminal.Remark($"The node has no seed accounts, so all scores are 0 and no ring is found. Set reputation.seeds.");
    }
}

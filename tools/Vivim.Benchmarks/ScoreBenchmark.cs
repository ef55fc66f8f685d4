using System.Diagnostics;
using Vivim.Chain.Trust.Scores;
using Vivim.Cli.Load;
using Vivim.Protocol;
using FollowGraph = Vivim.Ledger.Graphs.FollowGraph;

namespace Vivim.Benchmarks;

/// <summary>
/// Runs RepuCalc's round on a real graph, and on ten copies of it in which every 50th edge leads into the next copy.
/// Every edge is a mutual follow, and every 100th person has an operator's base.
/// </summary>
internal static class ScoreBenchmark
{
    private const int Rounds = 11;
    private const int EdgesPerBridge = 50;
    private const int PeoplePerBase = 100;

    public static object Run(string graphFile)
    {
        using var text = File.OpenText(graphFile);
        var real = GraphFile.Parse(text);
        var small = Build(real, copies: 1);
        var large = Build(real, copies: 10);

        // They take turns, so that a noisy machine affects both alike.
        var times = Enumerable.Range(0, Rounds).Select(_ => (Small: Time(small), Large: Time(large))).ToList();
        var smallMs = times.Select(time => time.Small).Order().ElementAt(Rounds / 2);
        var largeMs = times.Select(time => time.Large).Order().ElementAt(Rounds / 2);
        using var process = Process.GetCurrentProcess();
        return new
        {
            real = Describe(small, smallMs),
            tenTimes = Describe(large, largeMs),
            ratio = Math.Round(largeMs / smallMs, 1),
            peakProcessMegabytes = process.PeakWorkingSet64 >> 20,
        };
    }

    private static object Describe(Inputs inputs, double milliseconds) =>
        new { people = inputs.Graph.Count, follows = inputs.Graph.FollowCount, milliseconds = Math.Round(milliseconds) };

    private static double Time(Inputs inputs)
    {
        var start = Stopwatch.GetTimestamp();
        GC.KeepAlive(new ScoreTable(inputs.Graph, inputs.Bases));
        return Stopwatch.GetElapsedTime(start).TotalMilliseconds;
    }

    private static Inputs Build(Cli.Load.FollowGraph real, int copies)
    {
        var people = real.People.Count;
        var ids = Enumerable.Range(0, copies * people).Select(number => Hash256.Of(BitConverter.GetBytes(number)))
            .ToList();

        // A node meets the accounts in the order of their hashes, which keeps no neighbours together.
        var graph = new FollowGraph();
        foreach (var id in ids.Order()) graph.Number(id);
        var edges =
            from copy in Enumerable.Range(0, copies)
            from one in Enumerable.Range(0, people)
            from other in real.Follows[one]
            let otherCopy = (one + other) % EdgesPerBridge == 0 ? (copy + 1) % copies : copy
            select (One: ids[(copy * people) + one], Other: ids[(otherCopy * people) + other]);
        foreach (var (one, other) in edges)
        {
            graph.Set(one, other, follows: true);
            graph.Set(other, one, follows: true);
        }

        var operators = ids.Where((_, number) => number % people % PeoplePerBase == 0);
        return new Inputs(graph, operators.ToDictionary(id => id, _ => new ScoreBase(ValidatorFacts.OperatorBase, 0, 0)));
    }

    private sealed record Inputs(FollowGraph Graph, Dictionary<Hash256, ScoreBase> Bases);
}

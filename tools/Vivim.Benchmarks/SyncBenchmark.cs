using System.Diagnostics;
using System.Text;
using Vivim.Faults.Peers;
using Vivim.Protocol;
using Vivim.Sync.Ranges;

namespace Vivim.Benchmarks;

/// <summary>
/// Reconciles sets of a million items by ranges. Our responder answers both our initiator and that of nostr-tools,
/// which has no responder. So the processor times are those of the initiators, with their sets already sorted in memory.
/// Ours includes building its prefix sums, since nostr-tools keeps none.
/// </summary>
internal static class SyncBenchmark
{
    private const string Node = "Vivim.Tests/scripts/interop/node_modules/.bin/node";
    private const int Count = 1_000_000;
    private const int Trials = 5;

    public static async Task<object> Run()
    {
        if (!File.Exists(Node))
        {
            throw new FileNotFoundException("run Vivim.Tests/scripts/interop/install.sh, and start in the repository's root", Node);
        }

        using var nostr = new PeerProcess(Node, "Vivim.Tests/scripts/interop/negentropy.mjs");
        var responder = new RangeSet(CreateItems([]));
        object[] cases =
        [
            await Compare("equal", [], responder, nostr),
            await Compare("the ten newest are missing", [.. Enumerable.Range(Count - 10, 10)], responder, nostr),
            await Compare(
                "ten all over are missing", [.. Enumerable.Range(0, 10).Select(i => i * 99_991)], responder, nostr),
        ];
        using var self = Process.GetCurrentProcess();
        return new { items = Count, trials = Trials, cases, peakMegabytesWithBothSets = self.PeakWorkingSet64 / 1_000_000 };
    }

    private static async Task<object> Compare(string name, HashSet<int> missing, RangeSet responder, PeerProcess nostr)
    {
        // Frees the last case's set.
        GC.Collect();
        var items = CreateItems(missing);
        var ours = Enumerable.Range(0, Trials).Select(_ => RunOurs(items, responder)).OrderBy(run => run.CpuMs).ToList();
        await nostr.Ask("load", new { count = Count, without = missing });
        List<Trial> theirs = [];
        for (var i = 0; i < Trials; i++) theirs.Add(await RunTheirs(nostr, responder));
        if (ours.Concat(theirs).Any(run => run.Found != missing.Count))
        {
            throw new InvalidOperationException($"{name}: wrong result");
        }

        return new { name, ours = ours[Trials / 2], nostrTools = theirs.OrderBy(run => run.CpuMs).ElementAt(Trials / 2) };
    }

    /// <summary>The items of Vivim.Tests/scripts/interop/negentropy.mjs, sorted.</summary>
    private static RangeItem[] CreateItems(HashSet<int> missing)
    {
        var items = new RangeItem[Count - missing.Count];
        foreach (var (i, n) in Enumerable.Range(0, Count).Where(n => !missing.Contains(n)).Index())
        {
            items[i] = new RangeItem(1_700_000_000 + ((ulong)n / 3), Hash256.Of(Encoding.ASCII.GetBytes($"{n}")));
        }

        Array.Sort(items, RangeItem.Order);
        return items;
    }

    private static Trial RunOurs(RangeItem[] items, RangeSet responder)
    {
        var found = new Differences();
        var begun = Environment.CpuUsage.TotalTime;
        var set = new RangeSet(items);
        var frame = NegentropyCore.Initiate(set);
        var cpu = Environment.CpuUsage.TotalTime - begun;
        var rounds = 0;
        var bytes = 0;
        while (frame is not null)
        {
            var answer = NegentropyCore.Answer(responder, frame);
            rounds++;
            bytes += frame.Length + answer.Length;
            begun = Environment.CpuUsage.TotalTime;
            frame = NegentropyCore.Continue(set, answer, found);
            cpu += Environment.CpuUsage.TotalTime - begun;
        }

        return new Trial(rounds, bytes, found.Count, cpu.TotalMilliseconds);
    }

    private static async Task<Trial> RunTheirs(PeerProcess nostr, RangeSet responder)
    {
        var step = await nostr.Ask("initiate");
        var trial = new Trial(0, 0, 0, step.GetProperty("cpuMs").GetDouble());
        while (step.GetProperty("frame").GetString() is { } frame)
        {
            var answer = NegentropyCore.Answer(responder, Convert.FromHexString(frame));
            step = await nostr.Ask("reconcile", new { frame = Convert.ToHexStringLower(answer) });
            trial = new Trial(
                trial.Rounds + 1,
                trial.Bytes + (frame.Length / 2) + answer.Length,
                trial.Found + step.GetProperty("need").GetArrayLength(),
                trial.CpuMs + step.GetProperty("cpuMs").GetDouble());
        }

        return trial;
    }

    /// <param name="Bytes">Of the frames in both directions.</param>
    private sealed record Trial(int Rounds, int Bytes, int Found, double CpuMs);
}

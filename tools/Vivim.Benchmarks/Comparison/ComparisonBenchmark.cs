using System.Text.Json;
using Vivim.Faults.Processes;

namespace Vivim.Benchmarks.Comparison;

/// <summary>
/// Gives a node and Bluesky's servers the same work, one phase at a time and in turns (docs/benchmarks.md).
/// The report has each phase's result by the system's name.
/// </summary>
internal static class ComparisonBenchmark
{
    /// <summary>Reads come first, while both systems still hold the same data.</summary>
    private static readonly (string Name, Func<ComparedWork, Task<object>> Run)[] Phases =
    [
        ("pages", async work => await work.ReadPages()),
        ("postUntilSeen", async work => await work.TimePosts()),
        ("posts", async work => await work.WritePosts(ComparedWork.Narrow)),
        ("postsWide", async work => await work.WritePosts(work.System.Width)),
        ("likes", async work => await work.WriteLikes(ComparedWork.Narrow)),
        ("likesWide", async work => await work.WriteLikes(work.System.Width)),
    ];

    /// <summary>Gives a node ever more single calls at once, each a like that waits for its block.</summary>
    public static async Task<List<RateReport>> Flood()
    {
        await using var folder = await WorkFolder.CreateAsync();
        await using var node = await BenchmarkNode.Start(folder.Folder("vivim"), []);
        await using var vivim = new VivimSystem([node.Grpc], [node.ProcessId]);
        var work = new ComparedWork(vivim);
        await work.Seed();
        return [await work.Flood(256), await work.Flood(2_000), await work.Flood(8_000)];
    }

    /// <param name="packages">What install-bluesky.sh has made, or null to measure VIVIM alone.</param>
    public static async Task<Dictionary<string, Dictionary<string, object>>> Run(string? packages)
    {
        await using var folder = await WorkFolder.CreateAsync();
        await using var node = await BenchmarkNode.Start(folder.Folder("vivim"), []);
        await using var vivim = new VivimSystem([node.Grpc], [node.ProcessId]);
        await using var bluesky = packages is null ? null : await BlueskySystem.Start(Path.GetFullPath(packages), folder);
        List<(string Name, ComparedWork Work)> sides = [("vivim", new ComparedWork(vivim))];
        if (bluesky is not null) sides.Add(("bluesky", new ComparedWork(bluesky)));

        foreach (var side in sides) await side.Work.Seed();
        var peaks = sides.ToDictionary(side => side.Name, _ => 0.0);
        var report = new Dictionary<string, Dictionary<string, object>>();
        using var sampling = new PeriodicTimer(TimeSpan.FromSeconds(2));
        foreach (var (phase, run) in Phases)
        {
            report[phase] = [];
            foreach (var (name, work) in sides)
            {
                var running = run(work);
                while (!running.IsCompleted && await sampling.WaitForNextTickAsync())
                {
                    peaks[name] = Math.Max(peaks[name], ServerUsage.ReadMemoryMb(work.System.Processes));
                }

                report[phase][name] = await running;
                await Console.Error.WriteLineAsync($"{phase} {name} {JsonSerializer.Serialize(report[phase][name])}");
            }

            sides.Reverse();
        }

        report["peakMemoryMb"] = peaks.ToDictionary(peak => peak.Key, peak => (object)Math.Round(peak.Value));
        return report;
    }
}

using System.Diagnostics;
using Vivim.Cli.Load;
using Vivim.Devices.Circles;
using Vivim.Faults.Processes;
using Vivim.Protocol.V1;
using Vivim.Storage.Content;

namespace Vivim.Benchmarks;

/// <summary>What a node does with a number of people. A reaction and a post count until their receipts.</summary>
internal sealed record CommunityLevel(
    int People, LatencyReport Reads, LatencyReport Messages, LatencyReport Reactions, LatencyReport Posts, int EndedStreams)
{
    /// <summary>The node's highest resident set so far.</summary>
    public double PeakRssMb { get; init; }

    /// <summary>Of one core.</summary>
    public double NodeCpuPercent { get; init; }

    public bool IsCarried =>
        Reads.P99Ms <= 200 && EndedStreams == 0 && Messages.P99Ms is not null && Reactions.P99Ms is not null && Posts.P99Ms is not null;
}

/// <summary>
/// How many people one node carries. It holds the real graph and 200,000 posts, and more and more people open the app.
/// Their calls leave on a schedule, whatever the answers do, and each counts from the moment at which it was due.
/// </summary>
internal sealed class CommunityBenchmark(BenchmarkNode node, IReadOnlyList<Author> authors, string stores) : IDisposable
{
    private const int Posts = 200_000;

    private static readonly int[] Levels = [250, 500, 1_000, 1_500];
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan SeedLimit = TimeSpan.FromMinutes(20);

    private readonly CancellationTokenSource closing = new();
    private readonly List<CommunityMember> members = [];
    private readonly CommunityLoad activity = new();

    /// <param name="keep">A folder for the node, which later runs then need not fill. Null for a temporary one.</param>
    /// <param name="only">The one number of people to measure, or null to rise until the node fails.</param>
    public static async Task<object> Run(string graphFile, string? keep, int? only)
    {
        await using var work = await WorkFolder.CreateAsync(null);
        var folder = Directory.CreateDirectory(keep ?? work.Root).FullName;
        using var text = File.OpenText(graphFile);
        var graph = GraphFile.Parse(text);
        var people = new GraphPeople(graph);
        if (!Directory.Exists(Path.Combine(folder, "data"))) await Seed(folder, graph, people);

        await using var node = await BenchmarkNode.Start(folder, []);
        var keys = Enumerable.Range(0, people.Count).Select(people.KeyOf).ToList();
        var chainId = (await node.Client.GetStatusAsync()).ChainId;
        var home = (await node.Client.Messaging(keys[0]).GetMailboxAsync()).Home;
        List<Author> authors = [.. keys.Select((key, i) => new Author(key, people.DidOf(i), chainId, home))];
        using var benchmark = new CommunityBenchmark(node, authors, Path.Combine(folder, "stores"));
        List<CommunityLevel> levels = [];
        foreach (var count in only is { } one ? [one] : Levels)
        {
            if (levels is [.., { IsCarried: false }, { IsCarried: false }]) break;
            levels.Add(await benchmark.Measure(count));
        }

        var best = levels.FindLast(level => level.IsCarried);
        return new { people = best?.People ?? 0, peakRssMb = best?.PeakRssMb, levels, cores = Environment.ProcessorCount };
    }

    public void Dispose()
    {
        closing.Cancel();
        members.ForEach(member => member.Dispose());
        foreach (var author in authors) author.Key.Dispose();
        closing.Dispose();
    }

    /// <summary>Fills a node, and ends it, so that the memory of the bulk load does not count.</summary>
    private static async Task Seed(string folder, FollowGraph graph, GraphPeople people)
    {
        await using var node = await BenchmarkNode.Start(folder, ["vivim.limits.calls-per-second = 100000"]);
        await new GraphLoad(node.Client, graph, TimeProvider.System).RunAsync(static (_, _, _) => { }, default);
        var load = new PostLoad(graph, people, (await node.Client.GetStatusAsync()).ChainId, Posts);
        var content = new ContentFolder(node.Data).Database;
        load.Store(content);
        load.Pin(content);
        await load.Commit(node.Client, SeedLimit, default);
        await Wait.UntilAsync(
            () => Task.FromResult(FeedBenchmark.CountTexts(node.Data) == Posts), SeedLimit, "the feeds have all texts", default);
    }

    private async Task<CommunityLevel> Measure(int count)
    {
        await Join(count);
        await activity.Read(members[0], FeedKind.Public);
        await activity.Apply(members, WarmUp);
        using var process = Process.GetProcessById(node.ProcessId);
        var cpuBefore = process.TotalProcessorTime;
        var begun = Stopwatch.GetTimestamp();
        var (reads, messages, reactions, posts) = await activity.Apply(members, Duration);
        process.Refresh();
        var ended = members.Sum(member => member.EndedStreams);
        return new CommunityLevel(count, reads.Report(), messages.Report(), reactions.Report(), posts.Report(), ended)
        {
            PeakRssMb = Math.Round(ChainBenchmark.PeakRssMb(node.ProcessId)),
            NodeCpuPercent = Math.Round(100 * ((process.TotalProcessorTime - cpuBefore) / Stopwatch.GetElapsedTime(begun))),
        };
    }

    /// <summary>People write in pairs, so their number must be even.</summary>
    private async Task Join(int count)
    {
        var genesis = await node.Client.GetGenesisAsync();
        var joining = Enumerable.Range(members.Count, count - members.Count).Select(CreateMember).ToList();
        members.AddRange(joining);
        var options = new ParallelOptions { MaxDegreeOfParallelism = 8 };
        await Parallel.ForEachAsync(joining, options, async (member, _) => await member.Mailbox.Install());
        var height = (await node.Client.GetStatusAsync()).Height;
        await Parallel.ForEachAsync(joining, options, async (member, _) => await member.Open(height, closing.Token));

        CommunityMember CreateMember(int number) => new(node.Grpc, number, authors[number], client => new DeviceMailbox(
            new DeviceOptions(client, authors[number].Key, authors[number].Person, genesis),
            Path.Combine(stores, $"{number}", "store.db"),
            partner: authors[number ^ 1].Person));
    }
}

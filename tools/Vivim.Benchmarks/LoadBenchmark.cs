using System.Diagnostics;
using System.Net;
using Vivim.Client;
using Vivim.Faults.Cluster;
using Vivim.Faults.Network;
using Vivim.Faults.Postgres;
using Vivim.Faults.Processes;
using Vivim.Faults.Traffic;

namespace Vivim.Benchmarks;

/// <summary>What a chain does at one load.</summary>
/// <param name="Load">The offered rate, as a multiple of the capacity.</param>
/// <param name="Crowd">From the moment at which a transaction was due to its block.</param>
/// <param name="Quiet">The same for people who send one transaction each, in single calls from another address.</param>
internal sealed record LoadLevel(double Load, double CommittedPerSecond, LatencyReport Crowd, LatencyReport Quiet);

/// <summary>Measures latency against load, up to twice the capacity. The load leaves on a schedule, in one stream for each node.</summary>
internal sealed class LoadBenchmark(IReadOnlyList<VivimClient> nodes, Crowd crowd, Crowd quiet, CommitWatch watch)
{
    private const ulong LifetimeHeights = 5_000;

    private static readonly double[] Loads = [0.25, 0.5, 0.75, 1, 2];
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    public static async Task<object> RunNode()
    {
        await using var folder = await WorkFolder.CreateAsync(null);
        await using var node = await BenchmarkNode.Start(folder.Root, []);
        return await Run([node.Client]);
    }

    public static async Task<object> RunCluster()
    {
        await WorkFolder.RemoveStaleAsync();
        await using var folder = await WorkFolder.CreateAsync();
        var shape = new ClusterShape();
        await using var network = new LoopbackNetwork(shape.Nodes);
        await using var database = await PostgresServer.CreateAsync(folder.Folder("postgres"), [network.HostAddress], default);
        await using var cluster = await GatewayCluster.CreateAsync(shape, folder, network, database, default);
        await cluster.StartAsync(default);
        return await Run(cluster.Clients);
    }

    private static async Task<object> Run(IReadOnlyList<VivimClient> nodes)
    {
        var capacity = (await NetworkLoad.Saturate(nodes, bursts: 3, default)).Skip(1).Average();
        using var crowd = await Crowd.RegisterAsync(nodes[0], NetworkLoad.People, default);
        using var quiet = await Crowd.RegisterAsync(nodes[0], (int)Duration.TotalSeconds, default);
        await using var watch = new CommitWatch(nodes[0], (await nodes[0].GetStatusAsync()).Height + 1);
        var benchmark = new LoadBenchmark(nodes, crowd, quiet, watch);
        List<LoadLevel> levels = [];
        foreach (var load in Loads) levels.Add(await benchmark.Measure(load, capacity));
        return new { capacityPerSecond = Math.Round(capacity), levels, cores = Environment.ProcessorCount };
    }

    private async Task<LoadLevel> Measure(double load, double capacity)
    {
        var perSecond = load * capacity;
        var follows = crowd.NextFollows((int)(perSecond * Duration.TotalSeconds));
        var start = Stopwatch.GetTimestamp();
        var probing = MeasureQuiet();
        await Task.WhenAll(nodes.Select((node, own) =>
        {
            var share = follows.Where((_, i) => i % nodes.Count == own).ToList();
            var paced = ChainBenchmark.Pace(share, new long[share.Count], perSecond / nodes.Count, default);
            return ChainBenchmark.Submit(node, paced, default);
        }));

        var latencies = new Latencies();
        var last = TimeSpan.Zero;
        foreach (var (i, follow) in follows.Index())
        {
            var committed = Stopwatch.GetElapsedTime(start, await WaitForBlock($"{crowd.IdOf(follow)}"));
            latencies.Add(committed - TimeSpan.FromSeconds(i / perSecond));
            if (committed > last) last = committed;
        }

        return new LoadLevel(load, Math.Round(follows.Count / last.TotalSeconds), latencies.Report(), await probing);
    }

    private async Task<LatencyReport> MeasureQuiet()
    {
        using var client = VivimClient.Connect(nodes[0].Node, source: new IPAddress([127, 1, 0, 1]));
        var latencies = new Latencies();
        var expiry = (await client.GetStatusAsync()).Height + LifetimeHeights;
        await Task.WhenAll(Enumerable.Range(0, quiet.Count).Select(async person =>
        {
            var follow = quiet.Next(person, expiry);
            await Task.Delay(TimeSpan.FromSeconds(person));
            var sent = Stopwatch.GetTimestamp();
            await client.SubmitAsync(follow);
            latencies.Add(Stopwatch.GetElapsedTime(sent, await WaitForBlock($"{quiet.IdOf(follow)}")));
        }));
        return latencies.Report();
    }

    private async Task<long> WaitForBlock(string id)
    {
        await watch.WaitFor(id, Limit);
        return watch.SeenAt(id);
    }
}

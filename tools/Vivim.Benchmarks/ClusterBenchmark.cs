using System.Diagnostics;
using Vivim.Faults.Cluster;
using Vivim.Faults.Network;
using Vivim.Faults.Postgres;
using Vivim.Faults.Processes;
using Vivim.Faults.Traffic;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;

namespace Vivim.Benchmarks;

/// <summary>What `-- cluster` prints.</summary>
/// <param name="CommittedPerSecond">At saturation, four nodes, PostgreSQL and client on this machine.</param>
/// <param name="CommitP50Ms">The median time from sending a transaction to seeing its block at any node, at half of saturation.</param>
/// <param name="ColdCommitP50Ms">The median in the first 20 s of that traffic, while the runtime still optimizes its code.</param>
/// <param name="PauseAfterKillMs">The longest time without a block after kill -9 of a node.</param>
/// <param name="FailoverMs">The time from the kill until the moved validator signs a block. Null if that takes over a minute.</param>
/// <param name="FormationMs">From starting four processes to all of them being ready.</param>
/// <param name="RssPerNodeMb">The largest resident set that any node has had.</param>
internal sealed record ClusterReport(
    double CommittedPerSecond,
    double CommitP50Ms,
    double CommitP99Ms,
    double ColdCommitP50Ms,
    double PauseAfterKillMs,
    double? FailoverMs,
    double FormationMs,
    double RssPerNodeMb,
    int Cores)
{
    /// <summary>Durable puts of a three-member etcd in the same run. Null without etcd.</summary>
    public double? EtcdPutsPerSecond { get; init; }

    public double? RatioToEtcd => EtcdPutsPerSecond is { } puts ? Math.Round(CommittedPerSecond / puts, 2) : null;

    public ClusterLimits Limits { get; } = new();

    public bool WithinLimits =>
        CommittedPerSecond >= Limits.CommittedPerSecond && CommitP99Ms <= Limits.CommitP99Ms && FailoverMs <= Limits.FailoverMs
            && FormationMs <= Limits.FormationMs && RssPerNodeMb <= Limits.RssPerNodeMb;
}

/// <summary>What is aimed at: the first at least, the others at most.</summary>
internal sealed record ClusterLimits(
    double CommittedPerSecond = 800,
    double CommitP99Ms = 3_000,
    double FailoverMs = 15_000,
    double FormationMs = 10_000,
    double RssPerNodeMb = 400);

/// <summary>Four nodes that share a PostgreSQL, a validator each, over loopback: throughput, latency, what a killed node costs.</summary>
internal static class ClusterBenchmark
{
    private const double PerSecondAtKill = 50;
    private const int Killed = 3;
    private static readonly TimeSpan PacedWarmUp = TimeSpan.FromSeconds(40);
    private static readonly TimeSpan PacedDuration = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan KillDuration = TimeSpan.FromMinutes(1);

    /// <param name="pacedPerSecond">The rate at which latency is measured; null for half of saturation.</param>
    public static async Task<ClusterReport> Run(double? pacedPerSecond, CancellationToken cancellation)
    {
        var etcd = await EtcdLimit.Measure();
        await WorkFolder.RemoveStaleAsync();
        await using var folder = await WorkFolder.CreateAsync();
        var shape = new ClusterShape();
        await using var network = new LoopbackNetwork(shape.Nodes);
        await using var database = await PostgresServer.CreateAsync(folder.Folder("postgres"), [network.HostAddress], cancellation);
        await using var cluster = await GatewayCluster.CreateAsync(shape, folder, network, database, cancellation);
        var formation = await cluster.StartAsync(cancellation);
        var nodes = cluster.Clients;
        var genesis = await nodes[0].GetGenesisAsync(cancellation);

        var perSecond = (await NetworkLoad.Saturate(nodes, bursts: 1, cancellation))[0];
        await using var watch = new BlockWatch(nodes);
        var (p50, p99, coldP50) =
            await NetworkLoad.Paced(nodes, watch, pacedPerSecond ?? perSecond / 2, PacedWarmUp, PacedDuration, cancellation);
        var rss = cluster.Nodes.Max(node => ChainBenchmark.PeakRssMb(node.ProcessId));
        var (pause, failover) = await Kill(cluster, watch, genesis, cancellation);
        return new ClusterReport(
            Math.Round(perSecond), p50, p99, coldP50, pause, failover, Math.Round(formation.TotalMilliseconds), Math.Round(rss),
            Environment.ProcessorCount)
        {
            EtcdPutsPerSecond = etcd,
        };
    }

    private static async Task<(double Pause, double? Failover)> Kill(
        GatewayCluster cluster, BlockWatch watch, GenesisFile genesis, CancellationToken cancellation)
    {
        await using var traffic = await SteadyTraffic.StartAsync(
            cluster.Clients, watch, genesis.ChainId, NetworkLoad.People, PerSecondAtKill, cancellation);
        await Task.Delay(TimeSpan.FromSeconds(5), cancellation);
        // The votes for the next height may have been sent already.
        var first = watch.Height + 2;
        var killed = Stopwatch.GetTimestamp();
        await cluster[Killed].KillForGoodAsync();
        var validator = genesis.ValidatorSet.IndexOf(cluster.ValidatorOf(Killed));
        SeenBlock? signed = null;
        while (signed is null && Stopwatch.GetElapsedTime(killed) < KillDuration)
        {
            await Task.Delay(100, cancellation);
            signed = watch.Blocks.FirstOrDefault(b =>
                b.Height >= first && CommitCertificate.FromBytes(b.Certificate.Span).Signatures.Any(s => s.ValidatorIndex == validator));
        }

        var (pause, _) = watch.LongestPause(killed, Stopwatch.GetTimestamp());
        return (Math.Round(pause.TotalMilliseconds), signed is null
            ? null
            : Math.Round(Stopwatch.GetElapsedTime(killed, signed.At).TotalMilliseconds));
    }
}

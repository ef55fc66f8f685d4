using Vivim.Faults.Cluster;
using Vivim.Faults.Network;
using Vivim.Faults.Postgres;
using Vivim.Faults.Processes;
using Vivim.Faults.Traffic;

namespace Vivim.Benchmarks;

/// <summary>What four nodes with a validator each achieve.</summary>
/// <param name="CommittedPerSecond">At saturation, in the second burst.</param>
/// <param name="ColdCommittedPerSecond">In the first burst, while the runtime still optimizes its code.</param>
/// <param name="CommitP50Ms">The median time from sending a transaction to seeing its block at any node, at a steady rate.</param>
internal sealed record FourNodesReport(double CommittedPerSecond, double ColdCommittedPerSecond, double CommitP50Ms, double CommitP99Ms);

/// <summary>What `-- operators` prints.</summary>
/// <param name="PeerBytesPerTx">The bytes that all operators sent to their peers at saturation, for each transaction.</param>
/// <param name="DroppedEnvelopes">By reason, at all operators together.</param>
/// <param name="BannedPeers">Every peer is honest, so any ban is a defect.</param>
internal sealed record OperatorsReport(
    FourNodesReport Operators,
    FourNodesReport Cluster,
    double PeerBytesPerTx,
    IReadOnlyDictionary<string, double> DroppedEnvelopes,
    double BannedPeers,
    int Cores)
{
    public double ThroughputRatio => Math.Round(Operators.CommittedPerSecond / Cluster.CommittedPerSecond, 2);

    public double CommitP50Ratio => Math.Round(Operators.CommitP50Ms / Cluster.CommitP50Ms, 2);

    public OperatorsLimits Limits { get; } = new();

    public bool WithinLimits => Operators.CommittedPerSecond >= Limits.CommittedPerSecond && BannedPeers <= Limits.BannedPeers;
}

/// <summary>The aims: at least the first, and at most the second.</summary>
internal sealed record OperatorsLimits(double CommittedPerSecond = 500, double BannedPeers = 0);

/// <summary>Measures four operators of one node each, then one operator's cluster of four, under the same load on loopback.</summary>
internal static class OperatorsBenchmark
{
    private const int Bursts = 2;

    /// <summary>Both get the same rate, so that their latencies compare.</summary>
    private const double PacedPerSecond = 100;

    private static readonly TimeSpan PacedWarmUp = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PacedDuration = TimeSpan.FromSeconds(10);

    public static async Task<OperatorsReport> Run(CancellationToken cancellation)
    {
        await WorkFolder.RemoveStaleAsync();
        var (operators, saturated, atEnd) = await MeasureOperators(cancellation);
        return new OperatorsReport(
            operators,
            await MeasureCluster(cancellation),
            Math.Round(saturated.BytesSentToPeers / NetworkLoad.TransactionsOf(Bursts)),
            atEnd.DroppedEnvelopes,
            Math.Max(saturated.BannedPeers, atEnd.BannedPeers),
            Environment.ProcessorCount);
    }

    private static async Task<(FourNodesReport Report, NodeMetrics Saturated, NodeMetrics AtEnd)> MeasureOperators(
        CancellationToken cancellation)
    {
        await using var folder = await WorkFolder.CreateAsync();
        await using var network = new LoopbackNetwork(OperatorNetwork.Founders);
        await using var operators = await OperatorNetwork.FoundAsync(Operators.Four, folder, network, cancellation);
        var perSecond = await StartAndSaturate(operators, cancellation);
        var saturated = await NodeMetrics.ReadAsync(operators.Nodes, cancellation);
        return (await Pace(operators, perSecond, cancellation), saturated, await NodeMetrics.ReadAsync(operators.Nodes, cancellation));
    }

    private static async Task<FourNodesReport> MeasureCluster(CancellationToken cancellation)
    {
        await using var folder = await WorkFolder.CreateAsync();
        var shape = new ClusterShape();
        await using var network = new LoopbackNetwork(shape.Nodes);
        await using var database = await PostgresServer.CreateAsync(folder.Folder("postgres"), [network.HostAddress], cancellation);
        await using var cluster = await GatewayCluster.CreateAsync(shape, folder, network, database, cancellation);
        return await Pace(cluster, await StartAndSaturate(cluster, cancellation), cancellation);
    }

    private static async Task<IReadOnlyList<double>> StartAndSaturate(GatewayCluster cluster, CancellationToken cancellation)
    {
        await cluster.StartAsync(cancellation);
        return await NetworkLoad.Saturate(cluster.Clients, Bursts, cancellation);
    }

    private static async Task<FourNodesReport> Pace(GatewayCluster cluster, IReadOnlyList<double> perSecond, CancellationToken cancellation)
    {
        await using var watch = new BlockWatch(cluster.Clients);
        var (p50, p99, _) = await NetworkLoad.Paced(cluster.Clients, watch, PacedPerSecond, PacedWarmUp, PacedDuration, cancellation);
        return new FourNodesReport(Math.Round(perSecond[^1]), Math.Round(perSecond[0]), p50, p99);
    }
}

namespace Vivim.Benchmarks;

/// <summary>What `-- gossip` prints for one number of nodes.</summary>
/// <param name="Missing">Pairs of a message and a subscriber without a delivery.</param>
/// <param name="Duplicates">Second deliveries.</param>
/// <param name="BytesPerNodeAndMessage">All bytes sent, control included. The payload has 256.</param>
/// <param name="MemoryPerNode">The live heap after the last publication, in bytes, with the simulation's share.</param>
/// <param name="MedianSpreadMs">Simulated time until the last subscriber has a message.</param>
internal sealed record GossipFigures(
    int Nodes,
    int Messages,
    int Missing,
    int Duplicates,
    long BytesPerNodeAndMessage,
    long MemoryPerNode,
    long MedianSpreadMs,
    long MaxSpreadMs);

/// <summary>
/// Gossip's router alone: whether every subscriber gets each message once, and what a node pays as the network grows.
/// </summary>
internal static class GossipBenchmark
{
    private const double Loss = 0.05;
    private const int PayloadBytes = 256;

    /// <summary>At five a second, these outlast the cache of seen ids, so the memory has reached its steady state.</summary>
    private const int Messages = 750;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(10);

    public static List<GossipFigures> Run() => [.. new[] { 20, 100, 1_000 }.Select(Measure)];

    private static GossipFigures Measure(int nodes)
    {
        var emptyHeap = GC.GetTotalMemory(forceFullCollection: true);
        var network = new GossipNetwork(nodes, Loss, seed: 1);
        network.Run(SettleTime);
        for (var i = 0; i < Messages; i++)
        {
            network.Publish(PayloadBytes);
            network.Run(Interval);
        }

        var memory = GC.GetTotalMemory(forceFullCollection: true) - emptyHeap;
        network.Run(SettleTime);
        var spread = network.SpreadMs.Order().ToList();
        return new GossipFigures(
            nodes,
            Messages,
            network.Missing,
            network.Duplicates,
            network.BytesSent / nodes / Messages,
            memory / nodes,
            spread[spread.Count / 2],
            spread[^1]);
    }
}

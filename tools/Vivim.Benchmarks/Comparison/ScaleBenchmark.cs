using Vivim.Faults.Cluster;
using Vivim.Faults.Network;
using Vivim.Faults.Postgres;
using Vivim.Faults.Processes;

namespace Vivim.Benchmarks.Comparison;

/// <summary>What a cluster of some size reads, beside 10 posts a second.</summary>
internal sealed record ScaleLevel(int Nodes, RateReport Pages, LatencyReport PostUntilSeen);

/// <summary>Measures whether more nodes carry more readers. Each node gets the same share of a core, as if it had a small machine.</summary>
internal static class ScaleBenchmark
{
    /// <summary>Four such nodes leave enough of two cores to PostgreSQL and the client.</summary>
    private const double CoresPerNode = 0.35;

    public static async Task<object> Run()
    {
        await WorkFolder.RemoveStaleAsync();
        return new { coresPerNode = CoresPerNode, levels = (ScaleLevel[])[await Measure(1), await Measure(2), await Measure(4)] };
    }

    private static async Task<ScaleLevel> Measure(int nodes)
    {
        List<CpuQuota> quotas = [];
        try
        {
            await using var folder = await WorkFolder.CreateAsync();
            await using var network = new LoopbackNetwork(nodes);
            await using var database = await PostgresServer.CreateAsync(folder.Folder("postgres"), [network.HostAddress], default);
            await using var cluster = await GatewayCluster.CreateAsync(new ClusterShape(nodes), folder, network, database, default);
            await cluster.StartAsync(default);
            List<int> processes = [.. cluster.Nodes.Select(node => node.ProcessId)];
            await using var system = new VivimSystem([.. cluster.Nodes.Select(node => node.Address.Grpc)], processes);
            var work = new ComparedWork(system);
            await work.Seed();

            // Without a quota, so that the runtime has optimized its code before the measurement.
            await work.ReadPages();
            var seen = await work.TimePosts();
            await work.ReadPages();
            quotas.AddRange(processes.Select(process => new CpuQuota(process, CoresPerNode)));
            return new ScaleLevel(nodes, await work.ReadPages(), seen);
        }
        finally
        {
            quotas.ForEach(quota => quota.Dispose());
        }
    }
}

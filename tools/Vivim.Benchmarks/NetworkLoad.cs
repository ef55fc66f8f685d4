using System.Diagnostics;
using Vivim.Client;
using Vivim.Faults.Processes;
using Vivim.Faults.Traffic;

namespace Vivim.Benchmarks;

/// <summary>Measures the throughput and the latency of several nodes that run one chain.</summary>
internal static class NetworkLoad
{
    /// <summary>A multiple of the nodes, so that everybody sends all to one node and in order.</summary>
    public const int People = 1_000;

    private const int WarmUp = 4_000, Burst = 20_000;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    /// <summary>All that <see cref="Saturate"/> commits, with the registrations.</summary>
    public static int TransactionsOf(int bursts) => People + WarmUp + (bursts * Burst);

    /// <summary>Submits bursts at full speed, a quarter of each to each node.</summary>
    /// <returns>For each burst, the transactions per second from its first block to its last.</returns>
    public static async Task<IReadOnlyList<double>> Saturate(IReadOnlyList<VivimClient> nodes, int bursts, CancellationToken cancellation)
    {
        using var crowd = await Crowd.RegisterAsync(nodes[0], People, cancellation);
        var height = (await nodes[0].GetStatusAsync(cancellation)).Height;
        // Another operator refuses a sender until it has the block with the registration.
        foreach (var node in nodes)
        {
            await Wait.UntilAsync(
                async () => (await node.GetStatusAsync(cancellation)).Height >= height, Limit, "all know the people", cancellation);
        }

        await using var watch = new CommitWatch(nodes[0], height + 1);
        await Submit(WarmUp);
        await watch.WaitFor(WarmUp, Limit);
        var rates = new List<double>();
        while (rates.Count < bursts)
        {
            var blocksBefore = watch.Blocks.Count;
            await Submit(Burst);
            await watch.WaitFor(TransactionsOf(rates.Count + 1) - People, Limit);
            var blocks = watch.Blocks.Skip(blocksBefore).Where(b => b.Transactions > 0).ToList();
            rates.Add(blocks.Skip(1).Sum(b => b.Transactions) / Stopwatch.GetElapsedTime(blocks[0].At, blocks[^1].At).TotalSeconds);
        }

        return rates;

        Task Submit(int count)
        {
            var follows = crowd.NextFollows(count);
            return Task.WhenAll(nodes.Select(async (node, own) =>
            {
                await foreach (var answer in node.SubmitManyAsync(
                    follows.Where((_, i) => i % nodes.Count == own).ToAsyncEnumerable(), cancellation))
                {
                    if (answer.Refused is { } refused)
                        throw new InvalidOperationException($"a transaction was refused: {refused.Reason}: {refused.Message}");
                }
            }));
        }
    }

    /// <summary>
    /// Measures latency at a steady rate, after a warm-up.
    /// Single calls run other code than the saturating streams, and optimizing it takes up to a third of two cores.
    /// </summary>
    public static async Task<(double P50, double P99, double ColdP50)> Paced(
        IReadOnlyList<VivimClient> nodes,
        BlockWatch watch,
        double perSecond,
        TimeSpan warmUp,
        TimeSpan duration,
        CancellationToken cancellation)
    {
        var status = await nodes[0].GetStatusAsync(cancellation);
        await watch.ReachesAsync(status.Height, Limit, cancellation);
        await using var traffic = await SteadyTraffic.StartAsync(nodes, watch, status.ChainId, People, perSecond, cancellation);
        var start = Stopwatch.GetTimestamp();
        await Task.Delay(warmUp + duration, cancellation);
        await traffic.StopAsync(Limit);
        await watch.CommittedAsync(traffic.Acknowledged, Limit, cancellation);
        return (Percentile(50, warmUp), Percentile(99, warmUp), Percentile(50, TimeSpan.Zero));

        double Percentile(int percent, TimeSpan from)
        {
            var latencies = traffic.Submitted
                .Where(s => Stopwatch.GetElapsedTime(start, s.At) is var sent && sent >= from && sent < from + duration)
                .Select(s => Stopwatch.GetElapsedTime(s.At, watch.CommittedAt(s.Id)!.Value).TotalMilliseconds).Order().ToList();
            return Math.Round(latencies[latencies.Count * percent / 100]);
        }
    }
}

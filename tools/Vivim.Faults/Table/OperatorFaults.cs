using System.Diagnostics;
using Vivim.Faults.Cluster;
using Vivim.Faults.Processes;
using Vivim.Protocol.Blocks;

namespace Vivim.Faults.Table;

/// <summary>The faults that a network of four operators must survive.</summary>
internal static class OperatorFaults
{
    private const int Burst = 200;

    /// <summary>A peer that has become silent must no longer count as connected by then.</summary>
    private static readonly TimeSpan DeadPeerLimit = TimeSpan.FromSeconds(20);

    /// <summary>Longer than consensus.stall-limit.</summary>
    private static readonly TimeSpan LongPartition = TimeSpan.FromMinutes(6);

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    /// <summary>The twins sign different blocks from the start, at the latest when their validator proposes.</summary>
    public static async Task TwinsAsync(FaultRun run)
    {
        await UntilAsync(run, () => HeightsOfProofs().Count > 0, "a block proves that the twins have voted twice");
        run.Say("the evidence is in a block");
        await run.WaitAsync(30);
        await AllCommitAsync(run);
        var proofs = HeightsOfProofs();
        run.Note($"{proofs.Count} proofs against the twins' validator, the first at height {proofs[0]}");
        var listed = await run.Cluster[1].Client.ListValidatorsAsync(run.Cancellation);
        if (listed.Validators.Count(validator => validator.NextPower > 0) != OperatorNetwork.Founders)
            throw new FaultsException("jailing has left fewer than four validators");

        List<ulong> HeightsOfProofs() =>
        [
            .. from seen in run.Watch.Blocks
               from evidence in Block.FromBytes(seen.Block.Span).Evidence
               where evidence.First.Validator == run.Cluster.Equivocator
               select seen.Height,
        ];
    }

    public static async Task HalvesAsync(FaultRun run)
    {
        run.Say("node1 and node2 | node3 and node4");
        await run.Network.PartitionAsync(1, 2);
        var cut = Stopwatch.StartNew();
        // Votes that crossed before the cut may still finish a block.
        await run.WaitAsync(10);
        var height = run.Watch.Height;
        await Task.Delay(LongPartition - cut.Elapsed, run.Cancellation);
        if (run.Watch.Height > height) throw new FaultsException($"two of four validators went on from height {height}");

        run.Say("the partition ends");
        await run.Network.HealAsync();
        var (healed, waiting) = (Stopwatch.StartNew(), run.Traffic.Acknowledged);
        var backlog = waiting.Count(id => run.Watch.CommittedAt(id) is null);
        await UntilAsync(run, () => run.Watch.Height > height, "the chain goes on");
        run.Note($"the next block came {healed.Elapsed.TotalSeconds:N1} s after the heal");
        if (!await run.Watch.CommittedAsync(waiting, Limit, run.Cancellation)) throw new FaultsException("the backlog is not committed");
        run.Note($"the backlog of {backlog} was committed after {healed.Elapsed.TotalSeconds:N1} s");
    }

    public static async Task OneApartAsync(FaultRun run)
    {
        var (apart, all) = (run.Cluster[4], run.Cluster.Nodes);
        await ConnectionsAsync(run, all.Count * (all.Count - 1));
        run.Say("node1, node2 and node3 | node4");
        await run.Network.PartitionAsync(apart.Number);
        var (cut, before) = (Stopwatch.StartNew(), run.Watch.Height);
        await ConnectionsAsync(run, (all.Count - 1) * (all.Count - 2));
        var noticed = cut.Elapsed;
        run.Note($"both sides had dropped the silent peers after {noticed.TotalSeconds:N1} s");
        await run.WaitAsync(Math.Max(0, 40 - noticed.TotalSeconds));
        var height = run.Watch.Height;
        if (height < before + 5) throw new FaultsException($"three of four validators made only {height - before} blocks");

        run.Say("the partition ends");
        await run.Network.HealAsync();
        var healed = Stopwatch.StartNew();
        await Wait.UntilAsync(async () => await run.HeightOfAsync(apart) >= height, Limit, "node4 has caught up", run.Cancellation);
        run.Note($"node4 had the {height - before} missed blocks {healed.Elapsed.TotalSeconds:N1} s after the heal");
        if (noticed > DeadPeerLimit) throw new FaultsException($"a silent peer stayed connected for over {DeadPeerLimit.TotalSeconds} s");
    }

    /// <summary>The kill comes before the other operators can pull everything, so the rest is only in the dead node's journal.</summary>
    public static async Task KilledAfterAcknowledgingAsync(FaultRun run)
    {
        var node = run.Cluster[3];
        await run.Traffic.RegisterMoreAsync(node.Client, Burst, run.Cancellation);
        await node.KillForGoodAsync();
        var acknowledged = run.Traffic.Acknowledged;
        run.Say($"kill -9 of {node.Name}");
        await run.WaitAsync(20);
        run.Note($"{acknowledged.Count(id => run.Watch.CommittedAt(id) is null)} acknowledged transactions waited for the node's return");
        node.Start();
    }

    public static async Task ValidatorDownAsync(FaultRun run)
    {
        // Otherwise the dead node could keep a nonce to itself, and that person's later transactions would wait for it.
        await run.Traffic.QuiesceAsync(run.Cancellation);
        run.Say("kill -9 of node4, while node5 goes on accepting");
        await run.Cluster[4].KillForGoodAsync();
        run.Traffic.Resume();
        await run.WaitAsync(15);
        await run.Traffic.RegisterMoreAsync(run.Cluster[5].Client, Burst, run.Cancellation);
        await AllCommitAsync(run);
        run.Note("all that node5 acknowledged was committed while the validator was down");
    }

    private static async Task AllCommitAsync(FaultRun run)
    {
        await run.Traffic.QuiesceAsync(run.Cancellation);
        run.Traffic.Resume();
    }

    /// <param name="count">Each connection counts at both of its ends.</param>
    private static Task ConnectionsAsync(FaultRun run, int count) => Wait.UntilAsync(
        async () => (int)(await NodeMetrics.ReadAsync(run.Cluster.Nodes, run.Cancellation)).ConnectedPeers == count,
        Limit,
        $"the nodes have {count} connected peers in all",
        run.Cancellation);

    private static Task UntilAsync(FaultRun run, Func<bool> condition, string what) =>
        Wait.UntilAsync(() => Task.FromResult(condition()), Limit, what, run.Cancellation);
}

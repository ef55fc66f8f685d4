using Akka.Actor;
using Akka.Cluster.Sharding;
using Vivim.Actors.Health;
using Vivim.Chain.Pool;

namespace Vivim.Chain.Hosting;

/// <summary>
/// Asks whether each partition of the pool answers. A partition of another node gets the time of a failover: otherwise the death of one
/// node would make all others unready at once.
/// </summary>
/// <param name="pool">The pool's shard region on this node.</param>
internal sealed class PoolProbe(IActorRef pool, TimeProvider clock)
{
    /// <summary>A question to a partition may be lost where it moves or its node has died: it is put again.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan Failover = TimeSpan.FromSeconds(30);

    private readonly long[] heardAt = [.. Enumerable.Repeat(clock.GetTimestamp(), PoolPartitions.Count)];

    /// <summary>For the node's health.</summary>
    public Probe Probe => new("pool", "the pool does not answer", Ask);

    private async Task<string?> Ask(CancellationToken cancellation)
    {
        // Before the questions: a partition that comes here meanwhile has not been silent here.
        var region = await pool.Ask<CurrentShardRegionState>(GetShardRegionState.Instance, cancellation);
        var hosted = region.Shards.Select(shard => shard.ShardId).Concat(region.Failed).ToList();
        var partitions = Enumerable.Range(0, PoolPartitions.Count).ToList();
        var answers = await Task.WhenAll(partitions.Select(partition => Answers(partition, cancellation)));
        var silent = partitions.FindAll(partition =>
            !answers[partition] && (hosted.Contains($"{partition}") || clock.GetElapsedTime(heardAt[partition]) > Failover));
        if (silent.Count == 0) return null;
        var which = $"{silent.Count} of {PoolPartitions.Count} partitions of the pool do not answer ({string.Join(", ", silent)})";
        return $"{which}: transactions of their senders are not taken";
    }

    private async Task<bool> Answers(int partition, CancellationToken cancellation)
    {
        try
        {
            await pool.AskPool<PendingCount>(new CountPending(partition), 2 * Patience, cancellation, Patience);
            heardAt[partition] = clock.GetTimestamp();
            return true;
        }
        catch (AskTimeoutException)
        {
            return false;
        }
    }
}

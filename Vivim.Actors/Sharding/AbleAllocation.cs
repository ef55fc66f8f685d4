using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster.Sharding;

namespace Vivim.Actors.Sharding;

/// <summary>
/// Lets another strategy place shards among the nodes that are able to do their work, and takes shards from one that is not any more, a few
/// at a time. Where no node is able, all count: one that lags does more than none.
/// </summary>
/// <param name="isAble">Whether the node at an address is able; an address without a host is this node.</param>
public sealed class AbleAllocation(IShardAllocationStrategy placed, Func<Address, bool> isAble) : IActorSystemDependentAllocationStrategy
{
    /// <summary>Shards that move at once: the others go on with their work meanwhile.</summary>
    private const int MaxMoving = 2;

    public void Start(ActorSystem system) => placed.StartIn(system);

    public Task<IActorRef> AllocateShard(
        IActorRef requester, string shardId, IImmutableDictionary<IActorRef, IImmutableList<string>> currentShardAllocations) =>
        placed.AllocateShard(requester, shardId, AmongAble(currentShardAllocations));

    public Task<IImmutableSet<string>> Rebalance(
        IImmutableDictionary<IActorRef, IImmutableList<string>> currentShardAllocations, IImmutableSet<string> rebalanceInProgress)
    {
        var able = AmongAble(currentShardAllocations);
        var stranded = currentShardAllocations.Where(region => !able.ContainsKey(region.Key))
            .SelectMany(region => region.Value).Order(StringComparer.Ordinal).ToList();
        if (stranded.Count == 0) return placed.Rebalance(currentShardAllocations, rebalanceInProgress);
        IImmutableSet<string> moved = stranded.Except(rebalanceInProgress, StringComparer.Ordinal)
            .Take(MaxMoving - rebalanceInProgress.Count).ToImmutableHashSet(StringComparer.Ordinal);
        return Task.FromResult(moved);
    }

    private IImmutableDictionary<IActorRef, IImmutableList<string>> AmongAble(
        IImmutableDictionary<IActorRef, IImmutableList<string>> allocations)
    {
        var able = allocations.Where(region => isAble(region.Key.Path.Address)).ToImmutableDictionary();
        return able.IsEmpty ? allocations : able;
    }
}

/// <summary>How strategies are started that others stand before.</summary>
internal static class AllocationStart
{
    /// <summary>Does what Akka.Cluster.Sharding does with a strategy that it is given itself.</summary>
    public static void StartIn(this IShardAllocationStrategy strategy, ActorSystem system)
    {
        switch (strategy)
        {
            case IActorSystemDependentAllocationStrategy dependent:
                dependent.Start(system);
                break;
            case IStartableAllocationStrategy startable:
                startable.Start();
                break;
        }
    }
}

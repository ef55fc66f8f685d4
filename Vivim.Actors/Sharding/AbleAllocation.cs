using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster.Sharding;

namespace Vivim.Actors.Sharding;

/// <summary>
/// Restricts another allocation strategy to the nodes that are able to do the shards' work.
/// It moves shards off other nodes, a few at a time. If no node is able, all nodes qualify, because a lagging node is better than none.
/// </summary>
/// <param name="isAble">Whether the node at an address can do the work. An address without a host means this node.</param>
public sealed class AbleAllocation(IShardAllocationStrategy placed, Func<Address, bool> isAble) : IActorSystemDependentAllocationStrategy
{
    /// <summary>The maximum number of shards that move at once. The other shards keep working meanwhile.</summary>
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

/// <summary>Starts allocation strategies that other strategies wrap.</summary>
internal static class AllocationStart
{
    /// <summary>Starts a strategy as Akka.Cluster.Sharding would if it were not wrapped.</summary>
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

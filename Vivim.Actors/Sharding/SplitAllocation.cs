using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster.Sharding;

namespace Vivim.Actors.Sharding;

/// <summary>Places some shards of a region by one strategy, and the rest by another. Each sees only its own shards.</summary>
public sealed class SplitAllocation(Func<string, bool> isSpecial, IShardAllocationStrategy special, IShardAllocationStrategy usual)
    : IActorSystemDependentAllocationStrategy
{
    public void Start(ActorSystem system)
    {
        special.StartIn(system);
        usual.StartIn(system);
    }

    public Task<IActorRef> AllocateShard(
        IActorRef requester, string shardId, IImmutableDictionary<IActorRef, IImmutableList<string>> currentShardAllocations)
    {
        var strategy = isSpecial(shardId) ? special : usual;
        return strategy.AllocateShard(requester, shardId, Select(currentShardAllocations, isSpecial(shardId)));
    }

    public async Task<IImmutableSet<string>> Rebalance(
        IImmutableDictionary<IActorRef, IImmutableList<string>> currentShardAllocations, IImmutableSet<string> rebalanceInProgress)
    {
        var first = await special.Rebalance(Select(currentShardAllocations, areSpecial: true), rebalanceInProgress);
        return first.Union(await usual.Rebalance(Select(currentShardAllocations, areSpecial: false), rebalanceInProgress));
    }

    private ImmutableDictionary<IActorRef, IImmutableList<string>> Select(
        IImmutableDictionary<IActorRef, IImmutableList<string>> allocations, bool areSpecial) =>
        allocations.ToImmutableDictionary(region => region.Key, region => region.Value.RemoveAll(shard => isSpecial(shard) != areSpecial));
}

using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Vivim.Actors.Supervision;

namespace Vivim.Actors.Sharding;

/// <summary>
/// Reports to the supervision stream whenever the wrapped strategy moves a shard to another node. It runs on the coordinator's node.
/// After the coordinator moves, the shards' previous locations are unknown until the first rebalance.
/// </summary>
/// <param name="region">The type of the shard region.</param>
/// <param name="node">The actor system whose event stream receives the reports.</param>
public sealed class ObservedAllocation(string region, IShardAllocationStrategy placed, ActorSystem node)
    : IActorSystemDependentAllocationStrategy
{
    private readonly Cluster cluster = Cluster.Get(node);
    private readonly Dictionary<string, Place> places = new(StringComparer.Ordinal);

    public void Start(ActorSystem system) => placed.StartIn(system);

    public async Task<IActorRef> AllocateShard(
        IActorRef requester, string shardId, IImmutableDictionary<IActorRef, IImmutableList<string>> currentShardAllocations)
    {
        var chosen = await placed.AllocateShard(requester, shardId, currentShardAllocations);
        var place = PlaceOf(chosen);
        Place? before;
        lock (places)
        {
            places.TryGetValue(shardId, out before);
            places[shardId] = place;
        }

        if (before is not null && before.Address != place.Address)
            node.EventStream.Publish(new SupervisionNotice(
                SupervisionKind.Rebalanced,
                $"/system/sharding/{region}/{shardId}",
                FailureCause.None,
                $"from {before.Name} to {place.Name}"));
        return chosen;
    }

    public Task<IImmutableSet<string>> Rebalance(
        IImmutableDictionary<IActorRef, IImmutableList<string>> currentShardAllocations, IImmutableSet<string> rebalanceInProgress)
    {
        lock (places)
        {
            foreach (var (owner, shards) in currentShardAllocations)
            {
                foreach (var shard in shards) places[shard] = PlaceOf(owner);
            }
        }

        return placed.Rebalance(currentShardAllocations, rebalanceInProgress);
    }

    private Place PlaceOf(IActorRef owner)
    {
        var address = owner.Path.Address.HasLocalScope ? cluster.SelfAddress : owner.Path.Address;
        return new Place(address, cluster.NodeNameAt(address));
    }

    /// <param name="Name">Kept here, because the node may have left the cluster by the time its shard moves.</param>
    private sealed record Place(Address Address, string Name);
}

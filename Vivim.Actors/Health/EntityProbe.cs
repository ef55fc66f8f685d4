using Akka.Actor;
using Akka.Cluster.Sharding;
using Vivim.Actors.Sharding;

namespace Vivim.Actors.Health;

/// <summary>The health of sharded entities.</summary>
public static class EntityProbe
{
    /// <summary>
    /// Creates a probe that checks whether the region's entities on this node answer. Each entity must have its own shard.
    /// </summary>
    /// <param name="region">The type of the shard region.</param>
    /// <param name="kind">The name that messages use for an entity.</param>
    public static Probe For(ActorSystem system, string region, string kind) =>
        new(region, $"a {kind} here does not answer", async cancellation =>
    {
        var entities = ClusterSharding.Get(system).ShardRegion(region);
        var hosted = await entities.Ask<CurrentShardRegionState>(GetShardRegionState.Instance, cancellation);
        await Task.WhenAll(hosted.Shards.Select(shard => entities.Ask<EntityStatus>(new CheckEntity(shard.ShardId), cancellation)));
        return null;
    });
}

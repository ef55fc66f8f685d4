using Akka.Actor;
using Akka.Cluster.Sharding;
using Vivim.Actors.Supervision;

namespace Vivim.Actors.Sharding;

/// <summary>What the shard regions of a node have in common.</summary>
public static class ShardRegions
{
    /// <summary>Entities run on any node, and the supervision log sees their failures.</summary>
    public static ClusterShardingSettings Settings(ActorSystem system) =>
        ClusterShardingSettings.Create(system).WithRole(NodeRoles.Node).WithSupervisorStrategy(new ObservedStrategy());

    /// <summary>
    /// Returns a shard region, or dead letters once the node is stopping.
    /// A stopping region would buffer messages for shards that are never allocated, and so delay the shutdown.
    /// </summary>
    public static IActorRef WhileRunning(ActorSystem system, string name) =>
        CoordinatedShutdown.Get(system).ShutdownReason is null ? ClusterSharding.Get(system).ShardRegion(name) : system.DeadLetters;
}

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
    /// A shard region, for as long as the node does not stop.
    /// A stopping region would keep new messages for shards that get no place, and so would delay the stop.
    /// </summary>
    public static IActorRef WhileRunning(ActorSystem system, string name) =>
        CoordinatedShutdown.Get(system).ShutdownReason is null ? ClusterSharding.Get(system).ShardRegion(name) : system.DeadLetters;
}

using Akka.Actor;
using Akka.Cluster.Sharding;
using Vivim.Actors.Supervision;

namespace Vivim.Actors.Sharding;

/// <summary>What the shard regions of a node have in common.</summary>
public static class ShardRegions
{
    /// <summary>The region of <see cref="StartReplicator"/>, which has no entities.</summary>
    public const string Bootstrap = "bootstrap";

    /// <summary>
    /// Starts the replica of the coordinators' state, which Akka.NET does only with a node's first region.
    /// Every member counts towards the coordinators' quorum, so one that is still catching up would stall them.
    /// </summary>
    public static Task StartReplicator(ActorSystem system) =>
        ClusterSharding.Get(system).StartAsync(Bootstrap, Props.Empty, Settings(system), new ShardPerEntity(_ => null));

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

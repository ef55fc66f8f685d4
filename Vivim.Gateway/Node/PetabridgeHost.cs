using Akka.Actor;
using Petabridge.Cmd.Cluster;
using Petabridge.Cmd.Cluster.Sharding;
using Petabridge.Cmd.Host;

namespace Vivim.Gateway.Node;

/// <summary>
/// Serves <c>pbm</c> on <c>vivim.pbm</c> if the node is built with VivimPetabridgeCmd=true.
/// This file has never been compiled, because its packages were unavailable. Keep it minimal.
/// </summary>
internal static class PetabridgeHost
{
    /// <summary>Listens until the actor system ends.</summary>
    public static void Start(ActorSystem system)
    {
        var host = PetabridgeCmd.Get(system);
        host.RegisterCommandPalette(ClusterCommands.Instance);
        host.RegisterCommandPalette(ClusterShardingCommands.Instance);
        host.Start();
    }
}

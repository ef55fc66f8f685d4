using Akka.Actor;
using Petabridge.Cmd.Cluster;
using Petabridge.Cmd.Cluster.Sharding;
using Petabridge.Cmd.Host;
using Petabridge.Cmd.Remote;

namespace Vivim.Gateway.Node;

/// <summary>
/// Serves <c>pbm</c> if the node is built with VivimPetabridgeCmd=true. It listens on the address in akka.conf, which is loopback because
/// it does not authenticate callers.
/// </summary>
internal static class PetabridgeHost
{
    /// <summary>Listens until the actor system ends.</summary>
    public static void Start(ActorSystem system)
    {
        var host = PetabridgeCmd.Get(system);
        host.RegisterCommandPalette(ClusterCommands.Instance);
        host.RegisterCommandPalette(ClusterShardingCommands.Instance);
        host.RegisterCommandPalette(new RemoteCommands());
        host.Start();
    }
}

using Akka.Actor;
using Vivim.Actors.Settings;
using Vivim.Actors.Supervision;

namespace Vivim.Gateway.Clustering;

/// <summary>The cluster as this node sees it, for the services and the status page.</summary>
/// <param name="registry">Null for a node on its own.</param>
internal sealed class ClusterNodes(ActorSystem system, ClusterSettings settings, NodeRegistry? registry)
{
    public ActorSystem System => system;

    /// <summary>Whether it is a cluster of one that no other node can join.</summary>
    public bool IsAlone => settings.IsAlone;

    /// <summary>The supervision logs of all nodes.</summary>
    public SupervisionFeed Supervision { get; } = new(system);

    /// <summary>The names of the cluster's nodes by their addresses.</summary>
    public async Task<IReadOnlyDictionary<Address, string>> NodeNames(CancellationToken cancellation)
    {
        var self = Akka.Cluster.Cluster.Get(system).SelfAddress;
        if (registry is null) return new Dictionary<Address, string> { [self] = settings.NodeName };
        var names = await registry.Names(cancellation);
        return names.ToDictionary(node => self.WithHost(node.Address.Host).WithPort(node.Address.Port), node => node.Name);
    }
}

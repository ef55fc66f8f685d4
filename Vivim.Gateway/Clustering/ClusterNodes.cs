using Akka.Actor;
using Akka.Cluster;
using Vivim.Actors;
using Vivim.Actors.Health;
using Vivim.Actors.Settings;
using Vivim.Actors.Supervision;
using Vivim.Protocol.Errors;
using ClusterSettings = Vivim.Actors.Settings.ClusterSettings;

namespace Vivim.Gateway.Clustering;

/// <summary>The cluster as this node sees it, for the services and the status page.</summary>
/// <param name="registry">Null for a node on its own.</param>
internal sealed class ClusterNodes(ActorSystem system, ClusterSettings settings, NodeRegistry? registry) : IExpectedNodes
{
    public ActorSystem System => system;

    /// <summary>Whether it is a cluster of one that no other node can join.</summary>
    public bool IsAlone => settings.IsAlone;

    /// <summary>The supervision logs of all nodes.</summary>
    public SupervisionFeed Supervision { get; } = new(system);

    /// <summary>The names of the cluster's nodes by their addresses.</summary>
    public async Task<IReadOnlyDictionary<Address, string>> NodeNames(CancellationToken cancellation)
    {
        if (registry is null) return new Dictionary<Address, string> { [Cluster.Get(system).SelfAddress] = settings.NodeName };
        var names = await registry.Names(cancellation);
        // A renamed node leaves its former name at the same address, until an operator forgets that name.
        var members = NamesOf(Cluster.Get(system).State.Members);
        return names.OrderByDescending(node => members.Contains(node.Name)).DistinctBy(node => node.Address)
            .ToDictionary(node => AddressOf(node.Address), node => node.Name);
    }

    /// <inheritdoc/>
    public IEnumerable<(string Name, bool IsUp)> Expected()
    {
        var state = Cluster.Get(system).State;
        var up = NamesOf(state.Members.Except(state.Unreachable).Where(member => member.Status == MemberStatus.Up));
        return (registry?.Expected ?? []).Union([settings.NodeName], StringComparer.Ordinal).Select(name => (name, up.Contains(name)));
    }

    /// <summary>The expected nodes that are not members, with their last addresses, ordered by name.</summary>
    public async Task<IReadOnlyList<(string Name, Address Address)>> Missing(CancellationToken cancellation)
    {
        if (registry is null) return [];
        var expected = await registry.Names(cancellation);
        var members = NamesOf(Cluster.Get(system).State.Members);
        return [.. expected.Where(node => !members.Contains(node.Name)).Select(node => (node.Name, AddressOf(node.Address)))];
    }

    /// <summary>Stops expecting a missing node.</summary>
    /// <exception cref="CallRefusedException">MEMBER_UNKNOWN, listing the missing nodes.</exception>
    public async Task Forget(string name, CancellationToken cancellation)
    {
        var missing = (await Missing(cancellation)).Select(node => node.Name).ToList();
        if (registry is null || !missing.Contains(name))
            throw ErrorReason.MemberUnknown.Because(
                $"only a missing node can be forgotten; missing now: {(missing.Count > 0 ? string.Join(", ", missing) : "none")}");
        await registry.Forget(name, cancellation);
    }

    private static HashSet<string> NamesOf(IEnumerable<Member> members) =>
        [.. NodeRoles.HostsIn(members.SelectMany(member => member.Roles))];

    private Address AddressOf(HostPort place) => Cluster.Get(system).SelfAddress.WithHost(place.Host).WithPort(place.Port);
}

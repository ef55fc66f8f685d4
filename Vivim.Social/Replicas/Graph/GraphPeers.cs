using System.Security.Cryptography;
using Akka.Actor;
using Akka.Cluster;
using Vivim.Actors;
using Vivim.Actors.Peers;
using Vivim.Protocol.Peers;

namespace Vivim.Social.Replicas.Graph;

/// <summary>A node to compare with.</summary>
/// <param name="Name">A member's node name, or an outsider's peer id.</param>
internal sealed record GraphPeer(string Name, PeerId Id);

/// <summary>The other members of the cluster, and the connected nodes of other operators.</summary>
internal sealed class GraphPeers(ActorSystem system, PeerRouter router)
{
    public GraphPeer? Find(string name) => List().Find(peer => peer.Name == name);

    /// <summary>Picks one at random, and a stranger only if there is nobody else. Null if the node is alone.</summary>
    public GraphPeer? Pick()
    {
        var all = List();
        var known = all.FindAll(peer => peer.Id.IsMember || router.Outsiders?.IsProtected(peer.Id) == true);
        var candidates = known.Count > 0 ? known : all;
        return candidates.Count > 0 ? candidates[RandomNumberGenerator.GetInt32(candidates.Count)] : null;
    }

    /// <summary>All that can be asked now.</summary>
    public List<GraphPeer> List()
    {
        var cluster = Cluster.Get(system);
        var state = cluster.State;
        var members =
            from member in state.Members.Except(state.Unreachable)
            where member.Status == MemberStatus.Up && member.Address != cluster.SelfAddress
            from name in NodeRoles.HostsIn(member.Roles)
            select new GraphPeer(name, new PeerId(member.Address.ToString()));
        return [.. members, .. (router.Outsiders?.Peers ?? []).Select(peer => new GraphPeer(peer.Value, peer))];
    }
}

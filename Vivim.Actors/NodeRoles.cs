using Akka.Actor;
using Akka.Cluster;
using Vivim.Protocol.Peers;

namespace Vivim.Actors;

/// <summary>The roles of cluster members, which determine where entities run.</summary>
public static class NodeRoles
{
    /// <summary>Every node has this role.</summary>
    public const string Node = "node";

    private const string HostPrefix = "host-";
    private const string WorkerPrefix = "worker-";
    private const string ExtensionPrefix = "extension-";

    /// <summary>A node has this role for each extension that it has loaded.</summary>
    public static string Extension(string name) => ExtensionPrefix + name;

    /// <summary>Whether a role is that of an extension.</summary>
    public static bool IsExtension(string role) => role.StartsWith(ExtensionPrefix, StringComparison.Ordinal);

    /// <summary>A node has this role for each worker of such an extension, so that the others know that worker too.</summary>
    public static string Worker(string id) => WorkerPrefix + id;

    /// <summary>The ids of the workers that these roles name.</summary>
    public static IEnumerable<string> WorkersIn(IEnumerable<string> roles) =>
        roles.Where(role => role.StartsWith(WorkerPrefix, StringComparison.Ordinal)).Select(role => role[WorkerPrefix.Length..]);

    /// <summary>The role by which host-bound workers find the node of this name.</summary>
    public static string Host(string name) => HostPrefix + name;

    /// <summary>The names of the nodes that these roles name.</summary>
    public static IEnumerable<string> HostsIn(IEnumerable<string> roles) =>
        roles.Where(role => role.StartsWith(HostPrefix, StringComparison.Ordinal)).Select(role => role[HostPrefix.Length..]);

    /// <summary>The name by which commands and logs call a member. Its address stands in if it has no name.</summary>
    public static string NodeName(this Member member) => HostsIn(member.Roles).FirstOrDefault() ?? member.Address.ToString();

    /// <summary>The name of the member at an address, or the address if no member is there.</summary>
    public static string NodeNameAt(this Cluster cluster, Address address) =>
        cluster.State.Members.FirstOrDefault(member => member.Address == address)?.NodeName() ?? address.ToString();

    /// <summary>The name by which logs call a peer: a member's name, or an outsider's peer id.</summary>
    public static string NameOf(this ActorSystem system, PeerId peer) =>
        peer.IsMember ? Cluster.Get(system).NodeNameAt(Address.Parse(peer.Value)) : peer.Value;

    /// <summary>A node has this role for each validator that is at home on it.</summary>
    public static string Home(int validator) => $"validator-{validator}";
}

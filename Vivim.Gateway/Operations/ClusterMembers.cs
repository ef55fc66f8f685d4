using Akka.Cluster;
using Vivim.Actors;
using Vivim.Gateway.Clustering;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Operations;

/// <summary>The cluster's members: found by what a request says, and as API messages.</summary>
internal static class ClusterMembers
{
    /// <summary>The member with this name or address.</summary>
    /// <exception cref="CallRefusedException">MEMBER_UNKNOWN, listing those there are.</exception>
    public static Member Find(this Cluster cluster, string node)
    {
        var members = cluster.State.Members;
        var found = members.Where(member => member.NodeName() == node || member.Address.ToString() == node).ToList();
        return found switch
        {
            [var member] => member,
            [] => throw ErrorReason.MemberUnknown.Because(
                "there is no such member; there are: "
                + string.Join(", ", members.Select(NodeRoles.NodeName).Order(StringComparer.Ordinal))),
            // A node that restarts at another address is a member twice, until the cluster removes its former run.
            _ => throw ErrorReason.MemberUnknown.Because(
                $"several members have this name; give one address: {string.Join(", ", found.Select(member => member.Address))}"),
        };
    }

    /// <summary>The name of the node that a request's filter asks for, or null if the filter is empty.</summary>
    /// <exception cref="CallRefusedException">MEMBER_UNKNOWN, listing those there are.</exception>
    public static string? OnlyNode(this ClusterNodes nodes, string filter) =>
        filter.Length == 0 ? null : Cluster.Get(nodes.System).Find(filter).NodeName();

    /// <summary>Empty if there is no leader.</summary>
    public static string LeaderName(this Cluster cluster) => cluster.State.Leader is { } leader ? cluster.NodeNameAt(leader) : "";

    public static V1.Member Describe(this Cluster cluster, Member member)
    {
        var isUnreachable = cluster.State.Unreachable.Contains(member);
        var message = new V1.Member
        {
            Name = member.NodeName(),
            Address = member.Address.ToString(),
            Uid = member.UniqueAddress.Uid,
            Status = StatusOf(member.Status),
            AppVersion = member.AppVersion.Version,
            Unreachable = isUnreachable,
            IsSelf = member.UniqueAddress.Equals(cluster.SelfUniqueAddress),
            // Which members have lost it Akka.Cluster keeps to itself; what this node's own failure detector says is known.
            UnreachableFromHere = isUnreachable && !cluster.FailureDetector.IsAvailable(member.Address),
        };
        message.Roles.AddRange(member.Roles.Order(StringComparer.Ordinal));
        return message;
    }

    private static V1.MemberStatus StatusOf(MemberStatus status) => status switch
    {
        MemberStatus.Joining => V1.MemberStatus.Joining,
        MemberStatus.WeaklyUp => V1.MemberStatus.WeaklyUp,
        MemberStatus.Up => V1.MemberStatus.Up,
        MemberStatus.Leaving => V1.MemberStatus.Leaving,
        MemberStatus.Exiting => V1.MemberStatus.Exiting,
        MemberStatus.Down => V1.MemberStatus.Down,
        MemberStatus.Removed => V1.MemberStatus.Removed,
        _ => V1.MemberStatus.Unspecified,
    };
}

using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Vivim.Actors.Settings;
using Vivim.Extensions;

namespace Vivim.Gateway.Clustering;

/// <summary>
/// Downs a member at once if it is unreachable and has also lost its name's lock. A member that is only slow keeps
/// its lock, so the split-brain resolver can give it much longer.
/// </summary>
internal sealed class DeadMembers(ActorSystem system, NodeRegistry registry)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly Cluster cluster = Cluster.Get(system);

    /// <summary>Runs the checks, which ask the database only while a member is unreachable.</summary>
    public Loop Loop => Loop.Every(Interval, "dead-members", Check);

    /// <summary>Selects the members to down. Only a majority may, since the resolver keeps that side of a partition.</summary>
    public static List<HostPort> Select(List<HostPort> members, List<HostPort> unreachable, List<HostPort> locked) =>
        members.Except(unreachable).Intersect(locked).Count() * 2 > members.Count ? [.. unreachable.Except(locked)] : [];

    private static List<HostPort> ListAddresses(IEnumerable<Member> members) =>
    [
        .. members.Where(member => member.Status != MemberStatus.Down)
            .Select(member => new HostPort(member.Address.Host!, member.Address.Port ?? 0)),
    ];

    private async Task Check(CancellationToken cancellation)
    {
        var state = cluster.State;
        var unreachable = ListAddresses(state.Members.Intersect(state.Unreachable));
        if (unreachable.Count == 0) return;
        var locked = await registry.ListRunning(cancellation);
        if (!cluster.State.Unreachable.SetEquals(state.Unreachable)) return;
        foreach (var dead in Select(ListAddresses(state.Members), unreachable, locked))
        {
            system.Log.Warning("the node at {0} is downed: it is unreachable, and has left the database too", dead);
            cluster.Down(cluster.SelfAddress.WithHost(dead.Host).WithPort(dead.Port));
        }
    }
}

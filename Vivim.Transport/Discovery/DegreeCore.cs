using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;

namespace Vivim.Transport.Discovery;

/// <summary>A connection that this node has dialled.</summary>
/// <param name="IsActive">Whether its hello has shown a node of this network.</param>
/// <param name="IsNeeded">Whether something else needs it: the operator, a validator, or a circuit.</param>
internal sealed record Outbound(PeerId Peer, Subnet Subnet, TimeSpan Age, bool IsActive, bool IsNeeded);

/// <summary>What to do about the dialled connections.</summary>
/// <param name="Kept">Those that count towards the degree.</param>
/// <param name="Surplus">Those to close.</param>
internal sealed record DegreePlan(IReadOnlyList<Outbound> Kept, IReadOnlyList<Outbound> Surplus)
{
    private const int MaxPerSubnet = 2;

    /// <summary>Whether another connection into a subnet would count.</summary>
    public bool HasRoomIn(Subnet subnet) => subnet.IsShared || Kept.Count(one => one.Subnet == subnet) < MaxPerSubnet;
}

/// <summary>
/// Decides which dialled connections make up the node's degree. Inbound ones never count, because anybody can make any
/// number of them. The oldest stay, so lookups cause no churn. A pure function.
/// </summary>
internal static class DegreeCore
{
    /// <summary>A lookup's connections may be of use to the next lookup, and a new one has yet to say hello.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(30);

    public static DegreePlan Plan(IEnumerable<Outbound> connections, int degree)
    {
        var kept = new List<Outbound>();
        var surplus = new List<Outbound>();
        var plan = new DegreePlan(kept, surplus);
        foreach (var connection in connections.OrderByDescending(one => one.IsNeeded).ThenByDescending(one => one.Age))
        {
            if (kept.Exists(one => one.Peer == connection.Peer)) continue;
            if (connection.IsActive && kept.Count < degree && plan.HasRoomIn(connection.Subnet)) kept.Add(connection);
            else if (!connection.IsNeeded && connection.Age >= Grace) surplus.Add(connection);
        }

        return plan;
    }
}

using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;

namespace Vivim.Transport.Selection;

/// <summary>One of a peer's addresses, with what this node has measured of it.</summary>
/// <param name="Transport">The transport that dials the address, or null if none knows such an address.</param>
/// <param name="Obstacle">Why this node does not dial the address, or null if it does.</param>
internal sealed record Route(Multiaddr Address, TransportType? Transport, DialFailure? Obstacle = null)
{
    /// <summary>The shortest round trip of the last handshakes. Null if the last has failed, or there was none.</summary>
    public TimeSpan? RoundTrip { get; init; }

    /// <summary>Why the last attempt has failed or the last connection has broken, or null.</summary>
    public string? Failure { get; init; }
}

/// <summary>What selection makes of a route. Within one level of privacy, routes are dialled in this order.</summary>
public enum RouteState
{
    /// <summary>The last handshake has succeeded, and no other route is much faster.</summary>
    Reachable = 1,

    /// <summary>Not measured yet. It ranks as a reachable route does.</summary>
    Untried,

    /// <summary>It works, but another route is much faster.</summary>
    Slow,

    /// <summary>The last attempt has failed, or the last connection has broken.</summary>
    Failed,

    /// <summary>Never dialled: a setting forbids it, or this node lacks its transport.</summary>
    Unusable,
}

/// <summary>One of a peer's addresses as selection has ranked it.</summary>
/// <param name="Transport">Null if no transport knows such an address.</param>
/// <param name="RoundTrip">The shortest of the last handshakes, or null.</param>
/// <param name="Reason">Why the route has this state, for the operator.</param>
public sealed record RankedRoute(
    Multiaddr Address, TransportType? Transport, RouteState State, TimeSpan? RoundTrip, string Reason);

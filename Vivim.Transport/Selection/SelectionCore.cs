using System.Net;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;

namespace Vivim.Transport.Selection;

/// <summary>
/// Ranks a peer's routes by privacy, then reachability, then latency, then the operator's order of transports
/// (docs/spec/transport.md, "Selection"). A deterministic core.
/// </summary>
internal sealed class SelectionCore(IReadOnlyList<Route> routes, TransportPreferences preferences)
{
    /// <summary>Smaller differences are mostly noise, and would make the choice flap.</summary>
    private static readonly TimeSpan MinLatencyGap = TimeSpan.FromMilliseconds(20);

    /// <summary>Why each unusable route is not dialled.</summary>
    public IEnumerable<DialFailure> Obstacles => routes.Select(route => route.Obstacle).OfType<DialFailure>();

    /// <summary>All routes in the order of dialling. The unusable ones come last.</summary>
    public List<RankedRoute> Rank() => [.. Sort().Select(Describe)];

    /// <summary>The usable routes in the order of dialling. A group is dialled only if the one before it fails.</summary>
    public List<List<Multiaddr>> PlanDial() =>
    [
        .. Sort().Where(route => route.Obstacle is null)
            .GroupBy(GetTier, route => route.Address)
            .Select(tier => tier.ToList()),
    ];

    /// <summary>
    /// The routes that compete with a live connection's, that one included. A less private route does not, so it is never
    /// probed: that would reveal what the connection hides.
    /// </summary>
    public List<Multiaddr> ListRivals(Multiaddr inUse)
    {
        if (routes.FirstOrDefault(route => route.Address == inUse) is not { } current) return [];
        var rivals = routes.Where(route => route.Obstacle is null && GetTier(route) <= GetTier(current));
        return [.. rivals.Select(route => route.Address)];
    }

    /// <summary>Whether another route has been measured as much faster than this one.</summary>
    public bool IsSlow(Multiaddr address) =>
        routes.Any(route => route.Address == address && GetState(route) == RouteState.Slow);

    /// <summary>Returns a measured route that is worth leaving a live connection for, or null.</summary>
    public Multiaddr? FindBetter(Multiaddr inUse)
    {
        var current = routes.FirstOrDefault(route => route.Address == inUse);
        var best = Sort().FirstOrDefault(route => GetState(route) == RouteState.Reachable);
        if (current is null || best is null || GetTier(best) > GetTier(current)) return null;
        var isBetter = GetTier(best) < GetTier(current)
            || GetState(current) == RouteState.Slow
            || GetOrder(best) < GetOrder(current);
        return isBetter ? best.Address : null;
    }

    /// <summary>Says why a connection uses this address, by what is wrong with those that the settings prefer.</summary>
    public string Explain(Multiaddr inUse)
    {
        var passedOver = SortByPreference().TakeWhile(route => route.Address != inUse).Select(Describe).ToList();
        if (passedOver.Count == routes.Count) return "the peer is no longer wanted at that address";
        if (passedOver.Count > 0) return string.Join("; ", passedOver.Select(ExplainPassedOver));
        if (preferences.Privacy == Privacy.TorOnly) return "peers.privacy = tor-only allows no other transport";
        if (routes.Count == 1) return "the peer has no other address";
        if (routes.Select(GetTier).Distinct().Count() > 1) return "peers.privacy = prefer-tor puts it first";
        return FindBetter(inUse) is { } better
            ? $"it comes first by peers.transports, but {better} is much faster, so the node is about to move there"
            : "it comes first by peers.transports, and no other address has been much faster";
    }

    private static string ExplainPassedOver(RankedRoute route)
    {
        var name = route.Transport is { } type ? $"{type.ToName()} at {route.Address}" : $"{route.Address}";
        return route.State switch
        {
            RouteState.Failed => $"{name} has failed ({route.Reason})",
            RouteState.Slow => $"{name} is slow ({route.Reason})",
            RouteState.Unusable => $"{name} is not dialled ({route.Reason})",
            RouteState.Untried => $"{name} has not been measured yet",
            _ => $"{name} was passed over, but works now",
        };
    }

    /// <summary>Loopback before other IP addresses, and those before names.</summary>
    private static int GetDistance(Route route)
    {
        if (route.Address.Parts[0] is not ("ip4" or "ip6", var ip)) return 2;
        return IPAddress.IsLoopback(IPAddress.Parse(ip)) ? 0 : 1;
    }

    private static string Format(TimeSpan? time) => $"{time?.TotalMilliseconds:0.0} ms";

    private IEnumerable<Route> Sort() => SortByPreference()
        .OrderBy(route => route.Obstacle is not null)
        .ThenBy(GetTier)
        .ThenBy(route => GetState(route) is RouteState.Untried ? RouteState.Reachable : GetState(route))
        .ThenBy(route => GetState(route) == RouteState.Slow ? route.RoundTrip : null);

    private IEnumerable<Route> SortByPreference() => routes.OrderBy(GetTier).ThenBy(GetOrder).ThenBy(GetDistance);

    private int GetTier(Route route) =>
        preferences.Privacy == Privacy.PreferTor && route.Transport != TransportType.Tor ? 1 : 0;

    private int GetOrder(Route route) => preferences.Order.TakeWhile(type => type != route.Transport).Count();

    private TimeSpan? GetFastest(Route like) =>
        routes.Where(route => GetTier(route) == GetTier(like)).Min(route => route.RoundTrip);

    private RouteState GetState(Route route)
    {
        if (route.Obstacle is not null) return RouteState.Unusable;
        if (route.Failure is not null) return RouteState.Failed;
        if (route.RoundTrip is not { } roundTrip) return RouteState.Untried;
        var fastest = GetFastest(route);
        return roundTrip > fastest + MinLatencyGap && roundTrip > fastest * 1.5 ? RouteState.Slow : RouteState.Reachable;
    }

    private RankedRoute Describe(Route route)
    {
        var state = GetState(route);
        var reason = state switch
        {
            RouteState.Reachable => "the last handshake has succeeded",
            RouteState.Slow => $"a round trip of {Format(route.RoundTrip)}, against {Format(GetFastest(route))}",
            _ => route.Obstacle?.Detail ?? route.Failure ?? "not dialled yet",
        };
        return new RankedRoute(route.Address, route.Transport, state, route.RoundTrip, reason);
    }
}

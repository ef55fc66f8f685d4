using Vivim.Transport.Connections;
using Vivim.Transport.Queries;
using Vivim.Transport.Selection;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Peers;

/// <summary>Converts routes and checks of transports to the messages of peers.proto.</summary>
internal static class TransportMapper
{
    public static V1.TransportType Map(TransportType? type) => type switch
    {
        TransportType.Tcp => V1.TransportType.Tcp,
        TransportType.WebSocket => V1.TransportType.Websocket,
        TransportType.Http3 => V1.TransportType.Http3,
        TransportType.Tor => V1.TransportType.Tor,
        _ => V1.TransportType.Unspecified,
    };

    public static V1.ExplainPeerResponse Map(TransportChoice choice) => new()
    {
        Summary = choice.Summary,
        Routes = { choice.Routes.Select(route => Map(route, choice.InUse.Contains(route.Address))) },
    };

    public static V1.TransportCheck Map(TransportCheck check) => new()
    {
        Transport = Map(check.Transport),
        Health = check.Health switch
        {
            TransportHealth.Works => V1.TransportHealth.Works,
            TransportHealth.DialsOnly => V1.TransportHealth.DialsOnly,
            TransportHealth.ListensOnly => V1.TransportHealth.ListensOnly,
            TransportHealth.Off => V1.TransportHealth.Off,
            _ => V1.TransportHealth.Failing,
        },
        Addresses = { check.Addresses.Select(address => address.ToString()) },
        Detail = check.Detail,
    };

    private static V1.PeerRoute Map(RankedRoute route, bool isInUse)
    {
        var message = new V1.PeerRoute
        {
            Address = route.Address.ToString(),
            Transport = Map(route.Transport),
            State = route.State switch
            {
                RouteState.Reachable => V1.RouteState.Reachable,
                RouteState.Untried => V1.RouteState.Untried,
                RouteState.Slow => V1.RouteState.Slow,
                RouteState.Failed => V1.RouteState.Failed,
                _ => V1.RouteState.Unusable,
            },
            IsInUse = isInUse,
            Reason = route.Reason,
        };
        if (route.RoundTrip is { } roundTrip) message.RoundTripUs = (ulong)roundTrip.TotalMicroseconds;
        return message;
    }
}

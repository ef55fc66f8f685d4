using Vivim.Transport.Connections;
using Vivim.Transport.Overlays;
using Vivim.Transport.Queries;
using Vivim.Transport.Selection;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Peers;

/// <summary>Converts routes and checks of transports to the messages of peers.proto.</summary>
internal static class TransportMapper
{
    public static V1.TransportType Map(TransportType? type) => (V1.TransportType?)type ?? V1.TransportType.Unspecified;

    public static V1.ExplainPeerResponse Map(TransportChoice choice) => new()
    {
        Summary = choice.Summary,
        Routes = { choice.Routes.Select(route => Map(route, choice.InUse.Contains(route.Address))) },
    };

    public static V1.TransportCheck Map(TransportCheck check) => new()
    {
        Transport = Map(check.Transport),
        Health = (V1.TransportHealth)check.Health,
        Addresses = { check.Addresses.Select(address => address.ToString()) },
        Detail = check.Detail,
    };

    public static V1.NetworkCheck Map(NetworkReport report) => new()
    {
        Discovery = Map(report.Discovery),
        Reachability = (V1.NodeReachability)report.Reachability,
        Nat = Map(report.Nat),
        Relays = Map(report.Relays),
        Operators = Map(report.Operators),
        CircuitAddresses = { report.CircuitAddresses.Select(address => address.ToString()) },
        RelayedPeers =
        {
            report.Punches.Select(one =>
                new V1.RelayedPeer { PeerId = one.Peer.Value, IsDirect = one.IsDirect, Detail = one.Detail }),
        },
    };

    private static V1.NetworkFinding Map(Finding finding) =>
        new() { Detail = finding.Detail, IsDegraded = finding.IsDegraded };

    private static V1.PeerRoute Map(RankedRoute route, bool isInUse)
    {
        var message = new V1.PeerRoute
        {
            Address = route.Address.ToString(),
            Transport = Map(route.Transport),
            State = (V1.RouteState)route.State,
            IsInUse = isInUse,
            Reason = route.Reason,
        };
        if (route.RoundTrip is { } roundTrip) message.RoundTripUs = (ulong)roundTrip.TotalMicroseconds;
        return message;
    }
}

using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Selection;

namespace Vivim.Transport.Libp2p;

/// <summary>A node's transports with the operator's rules for them. Every dial passes <see cref="Resolve"/>.</summary>
internal sealed class TransportSet(IReadOnlyList<IStreamTransport> transports, TransportPreferences preferences)
    : IAsyncDisposable
{
    public IReadOnlyList<IStreamTransport> All => transports;

    public TransportPreferences Preferences => preferences;

    /// <summary>Finds an address's transport, and what keeps this node from dialling it.</summary>
    public Route Resolve(Multiaddr address)
    {
        if (Find(address) is not { } transport)
        {
            var unknown = new DialFailure(address, DialCause.Unsupported, "no transport of this node dials such an address");
            return new Route(address, null, unknown);
        }

        if (preferences.Forbid(transport.Type) is { } rule)
        {
            return new Route(address, transport.Type, new DialFailure(address, DialCause.Forbidden, rule));
        }

        return transport.DialObstacle is { } obstacle
            ? new Route(address, transport.Type, new DialFailure(address, DialCause.Unsupported, obstacle))
            : new Route(address, transport.Type);
    }

    /// <summary>Returns the transport that may dial an address.</summary>
    /// <exception cref="AttemptException">None may, or none can.</exception>
    public IStreamTransport Require(Multiaddr address)
    {
        var route = Resolve(address);
        if (route.Obstacle is { } obstacle) throw new AttemptException(obstacle.Cause, obstacle.Detail);
        return transports.First(transport => transport.Type == route.Transport);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var transport in transports) await transport.DisposeAsync();
    }

    /// <summary>Tor reaches a TCP address too, through an exit. Only a tor-only node lets it.</summary>
    private IStreamTransport? Find(Multiaddr address)
    {
        var match = transports.FirstOrDefault(transport => transport.Matches(address.WithoutPeer()));
        return match?.Type == TransportType.Tcp && preferences.Privacy == Privacy.TorOnly
            ? transports.FirstOrDefault(transport => transport.Type == TransportType.Tor) ?? match
            : match;
    }
}

using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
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
            return Unusable(null, DialCause.Unsupported, "no transport of this node dials such an address");
        }

        // Such a name must never reach a resolver (RFC 7686).
        var host = HostAddress.Parse(address)?.Host.TrimEnd('.') ?? "";
        if (transport.Type != TransportType.Tor && host.EndsWith(".onion", StringComparison.OrdinalIgnoreCase))
        {
            return Unusable(null, DialCause.Unsupported, "write an onion address as /onion3/NAME:PORT");
        }

        if (preferences.Forbid(transport.Type) is { } rule) return Unusable(transport.Type, DialCause.Forbidden, rule);
        return transport.DialObstacle is { } obstacle
            ? Unusable(transport.Type, DialCause.Unsupported, obstacle)
            : new Route(address, transport.Type);

        Route Unusable(TransportType? type, DialCause cause, string detail) =>
            new(address, type, new DialFailure(address, cause, detail));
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

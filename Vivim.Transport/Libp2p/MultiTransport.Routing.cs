using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;

namespace Vivim.Transport.Libp2p;

// What discovery, relays and hole punching need beyond ITransport.
public sealed partial class MultiTransport
{
    private volatile IReadOnlyList<Multiaddr> confirmedAddresses = [];
    private volatile IReadOnlyList<Multiaddr> circuitAddresses = [];

    internal GossipRouter Router { get; }

    internal ConnectionContext Context => context;

    internal TransportSet Transports => transports;

    internal Listener Listener => listener;

    internal Privacy Privacy => transports.Preferences.Privacy;

    /// <summary>Tells all peers the addresses at which others have reached this node.</summary>
    internal void SetConfirmedAddresses(IReadOnlyList<Multiaddr> addresses)
    {
        if (addresses.SequenceEqual(confirmedAddresses)) return;
        confirmedAddresses = addresses;
        PushDescription();
    }

    /// <summary>Tells all peers the addresses of this node's reservations.</summary>
    internal void SetCircuitAddresses(IReadOnlyList<Multiaddr> addresses)
    {
        if (addresses.SequenceEqual(circuitAddresses)) return;
        circuitAddresses = addresses;
        PushDescription();
    }

    /// <summary>Whether a transport of this node may dial an address.</summary>
    internal bool CanDial(Multiaddr address) => transports.Resolve(address).Obstacle is null;

    /// <summary>The open connections, oldest first.</summary>
    internal List<Libp2pConnection> ListOpen() => Open();

    /// <summary>Each connected peer's newest direct connection, or else its newest relayed one.</summary>
    internal List<Libp2pConnection> ListPreferred() =>
        [.. Open().GroupBy(connection => connection.Peer).Select(Prefer).OfType<Libp2pConnection>()];

    /// <summary>A peer's newest direct connection, or else its newest relayed one, or null.</summary>
    internal Libp2pConnection? FindConnection(PeerId peer)
    {
        lock (gate) return Prefer(connections.Keys.Where(connection => connection.Peer == peer && connection.IsOpen));
    }

    /// <summary>Dials even if the peer is connected. The addresses are not kept, so the node never probes them.</summary>
    /// <exception cref="DialException">No address has led to the peer.</exception>
    internal Task<Libp2pConnection> Dial(PeerId peer, IReadOnlyList<Multiaddr> addresses, CancellationToken cancellation) =>
        dialer.Dial(peer, addresses, cancellation);

    /// <summary>Runs the handshake of a connection that has arrived at no listener, within the same limits.</summary>
    /// <returns>A task that ends with the handshake. It never fails.</returns>
    internal Task Accept(RawConnection raw)
    {
        if (listener.Reserve(raw.Origin, raw.Stream.Dispose) is { } slot) return listener.Handshake(slot, raw);
        raw.Stream.Dispose();
        return Task.CompletedTask;
    }

    /// <summary>
    /// Secures and admits a connection that both sides have dialled at once. After a failure, it is closed.
    /// </summary>
    /// <param name="isClient">The role that the two sides have agreed on for this one.</param>
    /// <exception cref="IOException">The handshake has failed, or has proven another peer.</exception>
    internal async Task<Libp2pConnection> Adopt(
        RawConnection raw, PeerId peer, bool isClient, CancellationToken cancellation)
    {
        try
        {
            var secured = isClient
                ? await upgrader.Outbound(raw.Stream, peer, cancellation)
                : await upgrader.Inbound(raw.Stream, cancellation);
            if (secured.Peer != peer)
            {
                throw new AttemptException(DialCause.OtherPeer, $"another peer answers there: {secured.Peer}");
            }
            var connection = new Libp2pConnection(secured, raw, isInbound: !isClient, context) { IsPunched = true };
            Admit(connection);
            return connection;
        }
        catch
        {
            await raw.Stream.DisposeAsync();
            throw;
        }
    }

    private static Libp2pConnection? Prefer(IEnumerable<Libp2pConnection> oldestFirst) =>
        oldestFirst.OrderBy(connection => !connection.IsRelayed).LastOrDefault();
}

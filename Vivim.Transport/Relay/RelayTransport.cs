using Vivim.Protocol;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Relay;

/// <summary>
/// Dials a peer through its relay. Noise runs from end to end, so the relay reads nothing and can impersonate nobody.
/// <see cref="RelayReservations"/> is the listening side.
/// </summary>
internal sealed class RelayTransport : IStreamTransport
{
    private MultiTransport? node;

    public TransportType Type => TransportType.Relay;

    /// <summary>The relay itself may have to be dialled first.</summary>
    public TimeSpan ExtraDialTime => RelayProtocol.Timeout;

    public void Attach(MultiTransport node) => this.node = node;

    public bool Matches(Multiaddr address) => CircuitAddress.Parse(address) is not null;

    public bool CanListenOn(Multiaddr address) => false;

    public Task<RawConnection> Dial(Multiaddr address, CancellationToken cancellation) => Dial(
        address.Peer ?? throw new AttemptException(DialCause.Unsupported, "a circuit needs the id of its target"),
        address.WithoutPeer(),
        cancellation);

    public async Task<RawConnection> Dial(PeerId peer, Multiaddr address, CancellationToken cancellation)
    {
        var host = Invariant.Present(node, "a transport is attached before it dials");
        var circuit = Invariant.Present(CircuitAddress.Parse(address), "the address has matched");
        if (circuit.Relay == peer) throw RelayProtocol.Fail(peer, "cannot relay to itself");
        var relay = await Reach(host, circuit, cancellation);
        var stream = await relay.OpenStream(RelayProtocol.HopId, cancellation);
        try
        {
            var request = new V1.HopMessage { Kind = V1.HopMessage.Types.Kind.Connect, Peer = Protobufs.Describe(peer, []) };
            var consent = await RelayProtocol.Ask(stream, request, cancellation);
            return new RawConnection(
                new CircuitStream(stream, consent.Limit, host.Context.Clock), Type, address, relay.Origin);
        }
        catch
        {
            await stream.DisposeAsync();
            throw;
        }
    }

    public Task<IReadOnlyList<Multiaddr>> Listen(Multiaddr address, Listener listener) =>
        throw new IOException("name a relay in peers.relay.use");

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private static async Task<Libp2pConnection> Reach(
        MultiTransport host, CircuitAddress circuit, CancellationToken cancellation)
    {
        if (host.FindConnection(circuit.Relay) is { IsRelayed: false } open) return open;
        try
        {
            return await host.Dial(circuit.Relay, [circuit.RelayAddress], cancellation);
        }
        catch (DialException e)
        {
            throw RelayProtocol.Fail(
                circuit.Relay, $"cannot be reached: {string.Join("; ", e.Failures.Select(one => one.Detail))}");
        }
    }
}

using System.Net.Sockets;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Libp2p;

/// <summary>Tries one address of a peer, and notes the outcome in the route table. Thread-safe.</summary>
internal sealed class Connector(TransportSet transports, Upgrader upgrader, ConnectionContext context)
{
    /// <summary>Connects and runs the whole handshake.</summary>
    /// <exception cref="AttemptException">The address has not led to the peer.</exception>
    public Task<Libp2pConnection> Connect(PeerId peer, Multiaddr address, CancellationToken cancellation) => Attempt(
        peer,
        address,
        async (raw, proven, token) =>
        {
            var secured = await upgrader.Outbound(raw.Stream, peer, () => proven(), token);
            return new Libp2pConnection(secured, raw, isInbound: false, context);
        },
        cancellation);

    /// <summary>
    /// Hangs up as soon as the peer has proven its id. The peer never learns who has asked, so the probe displaces none
    /// of this node's connections there.
    /// </summary>
    /// <returns>The round trip of the handshake.</returns>
    /// <exception cref="AttemptException">The address has not led to the peer.</exception>
    public Task<TimeSpan> Probe(PeerId peer, Multiaddr address, CancellationToken cancellation) => Attempt(
        peer,
        address,
        async (raw, proven, token) =>
        {
            await upgrader.Probe(raw.Stream, peer, token);
            var roundTrip = proven();
            await raw.Stream.DisposeAsync();
            return roundTrip;
        },
        cancellation);

    private static AttemptException Explain(Exception failure) => failure switch
    {
        AttemptException known => known,
        MalformedException => new(DialCause.Handshake, $"what answers there is no valid libp2p peer: {failure.Message}"),
        IOException or SocketException => new(
            DialCause.Handshake, "the other end has hung up in the handshake, perhaps at its limit (peers.max-per-address)"),
        // Such as an IPv6 address on a machine without IPv6.
        _ => new(DialCause.Unreachable, $"unreachable: {failure.Message}"),
    };

    /// <param name="handshake">
    /// Calls its second argument once the peer has proven its id. It owns the stream if it succeeds.
    /// </param>
    private async Task<T> Attempt<T>(
        PeerId peer,
        Multiaddr address,
        Func<RawConnection, Func<TimeSpan>, CancellationToken, Task<T>> handshake,
        CancellationToken cancellation)
    {
        var transport = transports.Require(address);
        var timeout = context.Limits.HandshakeLimit + transport.ExtraDialTime;
        using var deadline = new Deadline(timeout, context.Clock, cancellation);
        RawConnection? raw = null;
        try
        {
            raw = await transport.Dial(peer, address.WithoutPeer(), deadline.Token);
            var begun = context.Clock.GetTimestamp();
            return await handshake(raw, () => NoteProven(begun), deadline.Token);
        }
        catch (Exception e)
        {
            if (raw is not null) await raw.Stream.DisposeAsync();
            cancellation.ThrowIfCancellationRequested();
            var silence = raw is null ? "no answer" : "connected, but no handshake";
            var failure = deadline.HasPassed && e is OperationCanceledException
                ? new AttemptException(DialCause.Timeout, $"timeout: {silence} within {timeout.TotalSeconds:0.#} s")
                : Explain(e);
            context.Routes.NoteFailure(peer, address, failure.Message);
            throw failure;
        }

        // Only the handshake counts, so that TLS and Tor's circuits do not pass for latency.
        TimeSpan NoteProven(long begun)
        {
            var roundTrip = context.Clock.GetElapsedTime(begun);
            context.Routes.NoteSuccess(peer, address, roundTrip);
            return roundTrip;
        }
    }
}

using Google.Protobuf;
using Vivim.Actors.Peers;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Keys;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Streams;
using Kind = Vivim.Transport.V1.HopMessage.Types.Kind;

namespace Vivim.Transport.Relay;

/// <summary>What a relay holds now, and what it has done since the node's start.</summary>
internal sealed record RelayTotals(int Reservations, int Circuits, long Bytes, long Refusals);

/// <summary>Relays for other peers. It is the shell of a <see cref="RelayCore"/>, and never dials. Thread-safe.</summary>
internal sealed class RelayService(MultiTransport transport, SigningKey key, RelayLimits limits)
{
    private const int BufferBytes = 16 << 10;
    private const int MaxToldAddresses = 6;

    private readonly Lock gate = new();
    private readonly RelayCore core = new(limits);
    private readonly TimeProvider clock = transport.Context.Clock;
    private readonly TokenBuckets requests = new(burst: 64, TimeSpan.FromSeconds(1), transport.Context.Clock);
    private long relayedBytes;
    private long refusals;

    public RelayLimits Limits => limits;

    public RelayTotals Totals => Apply(() =>
        new RelayTotals(
            core.Reservations, core.Circuits, Interlocked.Read(ref relayedBytes), Interlocked.Read(ref refusals)));

    private static ReadOnlySpan<byte> VoucherType => [0x03, 0x02];

    private V1.CircuitLimit CircuitLimit =>
        new() { Seconds = (uint)limits.CircuitTime.TotalSeconds, Data = (ulong)limits.CircuitBytes };

    public void Start() => transport.Handle(RelayProtocol.HopId, 2 * RelayLimits.MaxCircuitsPerAddress, Serve);

    private async Task Serve(PeerStream stream, CancellationToken ended)
    {
        var connection = (Libp2pConnection)stream.Connection;
        using var deadline = new Deadline(RelayProtocol.Timeout, clock, ended);
        var request = await stream.ReadMessage(V1.HopMessage.Parser, RelayProtocol.MaxMessageBytes, deadline.Token);
        var refusal = Screen(connection) ?? request.Kind switch
        {
            Kind.Reserve => await Reserve(stream, connection, deadline.Token),
            Kind.Connect when request.Peer is { } target => await Connect(stream, PeerId.FromBytes(target.Id.Span), ended),
            _ => new RelayRefusal(V1.RelayStatus.UnexpectedMessage, "the request is neither a reservation nor a circuit"),
        };
        if (refusal is null) return;
        Interlocked.Increment(ref refusals);
        await stream.WriteMessage(
            new V1.HopMessage { Kind = Kind.Status, Status = refusal.Status, Reason = refusal.Reason }, ended);
    }

    private RelayRefusal? Screen(Libp2pConnection connection)
    {
        if (connection.IsRelayed)
        {
            return new RelayRefusal(V1.RelayStatus.PermissionDenied, "it does not relay a relayed connection");
        }
        if (requests.TryTake(connection.Origin)) return null;
        transport.Context.Book.Penalize(connection.Peer, Penalty.Minor, "asked the relay more than once a second");
        return new RelayRefusal(
            V1.RelayStatus.ResourceLimitExceeded, "its quota of one request a second for an address is used up");
    }

    private async Task<RelayRefusal?> Reserve(PeerStream stream, Libp2pConnection connection, CancellationToken cancellation)
    {
        var expiry = clock.GetUtcNow() + RelayLimits.ReservationTime;
        if (Apply(() => core.Reserve(connection.Peer, connection.Origin, expiry)) is { } refusal) return refusal;
        var voucher = new V1.Voucher
        {
            Relay = ByteString.CopyFrom(transport.Self.ToBytes()),
            Peer = ByteString.CopyFrom(connection.Peer.ToBytes()),
            Expiration = (ulong)expiry.ToUnixTimeSeconds(),
        };
        var addresses = transport.Addresses.Where(one => !CircuitAddress.IsRelayed(one) && connection.Subnet.CanReach(one));
        var reservation = new V1.Reservation
        {
            Expire = voucher.Expiration,
            Addrs = { addresses.Take(MaxToldAddresses).Select(one => Protobufs.Encode(one.WithPeer(transport.Self))) },
            Voucher = ByteString.CopyFrom(Envelopes.Seal(key, "libp2p-relay-rsvp"u8, VoucherType, voucher.ToByteString())),
        };
        await stream.WriteMessage(Consent(reservation), cancellation);
        return null;
    }

    /// <summary>Returns when the circuit has ended.</summary>
    private async Task<RelayRefusal?> Connect(PeerStream source, PeerId target, CancellationToken ended)
    {
        var circuit = new Circuit(((Libp2pConnection)source.Connection).Origin, target);
        if (Apply(() => core.Open(circuit)) is { } refusal) return refusal;
        try
        {
            await using var destination = await Offer(source.Connection.Peer, target, ended);
            if (destination is null)
            {
                return new RelayRefusal(V1.RelayStatus.ConnectionFailed, "the peer has not accepted it");
            }
            await source.WriteMessage(Consent(reservation: null), ended);
            using var deadline = new Deadline(limits.CircuitTime, clock, ended);
            await Splice(source, destination, deadline.Token);
            return null;
        }
        finally
        {
            lock (gate) core.Close(circuit);
        }
    }

    /// <returns>The stream to the target, or null if it has not accepted the circuit.</returns>
    private async Task<PeerStream?> Offer(PeerId source, PeerId target, CancellationToken ended)
    {
        using var deadline = new Deadline(RelayProtocol.Timeout, clock, ended);
        PeerStream? stream = null;
        try
        {
            stream = await transport.OpenStream(target, RelayProtocol.StopId, deadline.Token);
            await stream.Confirm(deadline.Token);
            var offer = new V1.StopMessage
            {
                Kind = V1.StopMessage.Types.Kind.Connect,
                Peer = Protobufs.Describe(source, []),
                Limit = CircuitLimit,
            };
            await stream.WriteMessage(offer, deadline.Token);
            var answer = await stream.ReadMessage(V1.StopMessage.Parser, RelayProtocol.MaxMessageBytes, deadline.Token);
            if (answer.Status == V1.RelayStatus.Ok) return stream;
        }
        catch (Exception e) when (e is IOException or MalformedException or OperationCanceledException)
        {
            // The source is told, and must not be blamed for the target's fault.
        }

        stream?.Reset();
        stream?.Dispose();
        return null;
    }

    /// <summary>A circuit carries one connection, which is over when either direction is.</summary>
    private async Task Splice(PeerStream one, PeerStream other, CancellationToken cancellation)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task[] directions = [Copy(one, other, over.Token), Copy(other, one, over.Token)];
        await Task.WhenAny(directions);
        await over.CancelAsync();
        await Task.WhenAll(directions).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Passes on exactly the quota, so that both ends can tell why their circuit has ended.</summary>
    private async Task Copy(PeerStream from, PeerStream to, CancellationToken cancellation)
    {
        var buffer = new byte[BufferBytes];
        var left = limits.CircuitBytes;
        while (left > 0)
        {
            var count = await from.ReadAsync(buffer.AsMemory(0, (int)Math.Min(left, buffer.Length)), cancellation);
            if (count == 0) return;
            await to.WriteAsync(buffer.AsMemory(0, count), cancellation);
            left -= count;
            Interlocked.Add(ref relayedBytes, count);
        }
    }

    private V1.HopMessage Consent(V1.Reservation? reservation) =>
        new() { Kind = Kind.Status, Status = V1.RelayStatus.Ok, Reservation = reservation, Limit = CircuitLimit };

    private T Apply<T>(Func<T> use)
    {
        var direct = transport.ListOpen().Where(connection => !connection.IsRelayed)
            .Select(connection => connection.Peer).ToHashSet();
        lock (gate)
        {
            // A peer that has connected since the list was made must keep its new reservation.
            core.Expire(
                clock.GetUtcNow(),
                peer => direct.Contains(peer) || transport.FindConnection(peer) is { IsRelayed: false });
            return use();
        }
    }
}

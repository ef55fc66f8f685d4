using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Vivim.Protocol.Encoding;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Libp2p;

/// <summary>One inbound connection between its arrival and the end of its handshake.</summary>
/// <param name="Origin">See <see cref="Connections.PlacesCore.OriginOf"/>.</param>
/// <param name="Abort">Closes the connection at once.</param>
internal sealed record HandshakeSlot(string Origin, Action Abort, Deadline Deadline);

/// <summary>
/// Runs the inbound handshakes of all transports. Nobody is known before its handshake, so no slot is kept for anybody.
/// Instead a newcomer displaces the oldest handshake of the origin that has the most. A staller can then only displace
/// itself. Thread-safe.
/// </summary>
/// <param name="admit">Takes each connection whose handshake has succeeded.</param>
internal sealed class Listener(
    Upgrader upgrader, ConnectionContext context, Action<Libp2pConnection> admit, CancellationToken stopping)
{
    private readonly Lock gate = new();
    private readonly List<HandshakeSlot> pending = [];
    private readonly Dictionary<string, int> arrivals = new(StringComparer.Ordinal);
    private long failed;

    /// <summary>The inbound connections that have not got through their handshake.</summary>
    public long Failed => Interlocked.Read(ref failed);

    /// <summary>To be called every second.</summary>
    public void Tick()
    {
        lock (gate) arrivals.Clear();
    }

    /// <summary>Starts a connection's timeout, which also covers its TLS and HTTP. Call it as early as possible.</summary>
    /// <param name="extraTime">What the transport needs before a handshake can begin.</param>
    /// <returns>Null if the origin has used up its rate. The caller then closes the connection.</returns>
    public HandshakeSlot? Reserve(string origin, Action abort, TimeSpan extraTime = default)
    {
        HandshakeSlot slot;
        HandshakeSlot? displaced = null;
        lock (gate)
        {
            arrivals[origin] = arrivals.GetValueOrDefault(origin) + 1;
            if (arrivals[origin] > context.Limits.HandshakesPerSecond)
            {
                Interlocked.Increment(ref failed);
                return null;
            }

            var timeout = context.Limits.HandshakeLimit + extraTime;
            slot = new HandshakeSlot(origin, abort, new Deadline(timeout, context.Clock, stopping));
            pending.Add(slot);
            slot.Deadline.Token.Register(() => Abandon(slot));
            if (pending.Count > context.Limits.MaxHandshakes)
            {
                displaced = pending.GroupBy(one => one.Origin).OrderByDescending(crowd => crowd.Count()).First().First();
            }
        }

        if (displaced is not null) Abandon(displaced);
        return slot;
    }

    /// <summary>Closes a slot's connection, unless its handshake has ended already.</summary>
    public void Abandon(HandshakeSlot slot)
    {
        if (!Release(slot)) return;
        Interlocked.Increment(ref failed);
        slot.Abort();
    }

    /// <summary>Secures a connection and admits it. After a failure, it disposes of the stream. It never throws.</summary>
    /// <returns>Null after a failure.</returns>
    public async Task<Libp2pConnection?> Handshake(HandshakeSlot slot, RawConnection raw)
    {
        try
        {
            // The slot's timeout aborts the connection, which ends this wait.
            var secured = await upgrader.Inbound(raw.Stream, stopping);
            if (Release(slot))
            {
                var connection = new Libp2pConnection(secured, raw, isInbound: true, context);
                admit(connection);
                return connection;
            }

            await secured.Stream.DisposeAsync();
        }
        catch (Exception e)
        {
            // No abort, which would drop what has been written.
            if (Release(slot)) Interlocked.Increment(ref failed);
            await raw.Stream.DisposeAsync();
            var isExpected = e is IOException or SocketException or MalformedException
                or OperationCanceledException or ObjectDisposedException;
            var level = isExpected ? LogLevel.Debug : LogLevel.Warning;
            context.Log.Log(level, "the handshake of {Address} has failed: {Failure}", raw.Address, e.Message);
        }

        return null;
    }

    /// <summary>Frees a slot, and leaves its connection open.</summary>
    /// <returns>False if the slot was released before.</returns>
    public bool Release(HandshakeSlot slot)
    {
        lock (gate)
        {
            if (!pending.Remove(slot)) return false;
        }

        slot.Deadline.Dispose();
        return true;
    }
}

using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Libp2p;

/// <summary>
/// Accepts TCP connections and runs their handshakes. Nobody is known before its handshake, so no place can be reserved here.
/// Instead a newcomer displaces the oldest handshake of the address that has the most. A staller can then only displace itself.
/// </summary>
/// <param name="admit">Takes each connection whose handshake has succeeded.</param>
internal sealed class Listener(Upgrader upgrader, ConnectionContext context, Action<Libp2pConnection> admit)
{
    private static readonly TimeSpan FailurePause = TimeSpan.FromMilliseconds(100);

    private readonly Lock gate = new();
    private readonly List<(string Origin, Socket Socket)> pending = [];
    private readonly Dictionary<string, int> arrivals = new(StringComparer.Ordinal);
    private long failed;

    /// <summary>The inbound connections that have not got through their handshake.</summary>
    public long Failed => Interlocked.Read(ref failed);

    /// <summary>Accepts until it is cancelled, then closes the socket.</summary>
    public async Task Run(Socket listening, CancellationToken stopping)
    {
        using var owned = listening;
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                var socket = await listening.AcceptAsync(stopping);
                Begin(socket, stopping);
            }
            catch (Exception e) when (e is SocketException or OperationCanceledException)
            {
                // Most likely the process has run out of file handles, or is stopping.
                context.Log.LogDebug("a connection cannot be accepted: {Failure}", e.Message);
                await Task.Delay(FailurePause, context.Clock, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>To be called every second.</summary>
    public void Tick()
    {
        lock (gate) arrivals.Clear();
    }

    private void Begin(Socket socket, CancellationToken stopping)
    {
        if (socket.RemoteEndPoint is IPEndPoint remote && PlacesCore.OriginOf(remote.Address) is var origin && TakePlace(origin, socket))
        {
            _ = Task.Run(() => Handshake(socket, Multiaddr.OfTcp(remote.Address, remote.Port), origin, stopping), CancellationToken.None);
            return;
        }

        Interlocked.Increment(ref failed);
        socket.Dispose();
    }

    private bool TakePlace(string origin, Socket socket)
    {
        Socket? displaced = null;
        lock (gate)
        {
            if ((arrivals[origin] = arrivals.GetValueOrDefault(origin) + 1) > context.Limits.HandshakesPerSecond) return false;
            pending.Add((origin, socket));
            if (pending.Count > context.Limits.MaxHandshakes)
            {
                var oldest = pending.GroupBy(one => one.Origin).OrderByDescending(crowd => crowd.Count()).First().First();
                pending.Remove(oldest);
                displaced = oldest.Socket;
            }
        }

        displaced?.Dispose();
        return true;
    }

    private async Task Handshake(Socket socket, Multiaddr address, string origin, CancellationToken stopping)
    {
        try
        {
            using var deadline = new Deadline(context.Limits.HandshakeLimit, context.Clock, stopping);
            var secured = await upgrader.Inbound(Tcp.StreamOf(socket), deadline.Token);
            lock (gate) pending.Remove((origin, socket));
            admit(new Libp2pConnection(secured, address, origin, isInbound: true, context));
        }
        catch (Exception e)
        {
            lock (gate) pending.Remove((origin, socket));
            socket.Dispose();
            Interlocked.Increment(ref failed);
            var isExpected =
                e is IOException or SocketException or MalformedException or OperationCanceledException or ObjectDisposedException;
            context.Log.Log(
                isExpected ? LogLevel.Debug : LogLevel.Warning, "the handshake of {Address} has failed: {Failure}", address, e.Message);
        }
    }
}

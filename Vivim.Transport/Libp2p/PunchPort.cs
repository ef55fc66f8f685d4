using System.Net;
using System.Net.Sockets;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;

namespace Vivim.Transport.Libp2p;

/// <summary>
/// One local TCP port from which the node dials. Peers then report the router's mapping of that port, and a hole punch
/// reuses it. It is not a listener's port: sharing that would let a second node bind it unnoticed. Thread-safe.
/// </summary>
internal sealed class PunchPort : IDisposable
{
    private readonly Socket holder;
    private readonly int port;

    /// <exception cref="SocketException">No port is free.</exception>
    public PunchPort()
    {
        holder = Bind(port: 0);
        port = (holder.LocalEndPoint as IPEndPoint)?.Port ?? 0;
    }

    /// <summary>Dials from this port.</summary>
    /// <returns>
    /// Null if the caller must dial from any port: the host is local, or this port has a connection to it already.
    /// </returns>
    /// <exception cref="AttemptException">The connection has failed.</exception>
    public async Task<RawConnection?> TryConnect(Multiaddr address, CancellationToken cancellation)
    {
        if (HostAddress.Parse(address) is not { Network: "tcp", Suffix: "" } target) return null;
        Socket? socket = null;
        try
        {
            // A bound socket gets one try, so a name with several addresses is left to the ordinary dial.
            if (await Tcp.Resolve(target, cancellation) is not [var ip] || IPAddress.IsLoopback(ip)) return null;
            socket = Bind(port);
            await socket.ConnectAsync(ip, target.Port, cancellation);
            return TcpTransport.Wrap(socket, address) with { IsFromPunchPort = true };
        }
        catch (Exception e)
        {
            socket?.Dispose();
            if (e is not SocketException failure) throw;
            if (failure.SocketErrorCode is SocketError.AddressAlreadyInUse or SocketError.AddressNotAvailable) return null;
            throw Tcp.Explain(failure);
        }
    }

    public void Dispose() => holder.Dispose();

    private static Socket Bind(int port)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
            socket.Bind(new IPEndPoint(
                socket.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any, port));
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}

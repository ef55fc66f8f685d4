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

    /// <summary>Dials an IP address from this port, and from no other.</summary>
    /// <returns>Null for a name, and where <see cref="TryConnectSocket"/> returns null.</returns>
    /// <exception cref="AttemptException">The connection has failed.</exception>
    public async Task<RawConnection?> TryConnect(Multiaddr address, CancellationToken cancellation)
    {
        if (HostAddress.Parse(address) is not { Network: "tcp", Suffix: "", EndPoint: { } remote }) return null;
        try
        {
            if (await TryConnectSocket(remote, cancellation) is not { } socket) return null;
            return TcpTransport.Wrap(socket, address) with { IsFromPunchPort = true };
        }
        catch (SocketException e)
        {
            throw Tcp.Explain(e);
        }
    }

    /// <summary>Connects a socket that is bound to this port.</summary>
    /// <returns>
    /// Null if the caller must dial from any port: the host is local, or this port has a connection to it already.
    /// </returns>
    /// <exception cref="SocketException">The connection has failed.</exception>
    public async Task<Socket?> TryConnectSocket(IPEndPoint remote, CancellationToken cancellation)
    {
        if (IPAddress.IsLoopback(remote.Address)) return null;
        try
        {
            return await Tcp.ConnectOrDispose(Bind(port), remote, cancellation);
        }
        catch (SocketException e)
            when (e.SocketErrorCode is SocketError.AddressAlreadyInUse or SocketError.AddressNotAvailable)
        {
            return null;
        }
    }

    /// <summary>Whether a socket is bound to this port.</summary>
    public bool IsSourceOf(Socket socket) => socket.LocalEndPoint is IPEndPoint local && local.Port == port;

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

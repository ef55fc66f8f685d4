using System.Net;
using System.Net.Sockets;
using Vivim.Actors.Peers;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;

namespace Vivim.Transport.Libp2p;

/// <summary>Sockets for the addresses <c>/ip4</c>, <c>/ip6</c>, <c>/dns</c>, <c>/dns4</c> and <c>/dns6</c> with <c>/tcp</c>.</summary>
internal static class Tcp
{
    /// <summary>Linux's TCP_NOTSENT_LOWAT. Without it, megabytes of a block could wait in the kernel ahead of a vote.</summary>
    private const int NotSentLowWater = 25;

    private const int MaxUnsentBytes = 128 << 10;

    /// <summary>The end point to listen on, or null if the address is not an IP address with a TCP port.</summary>
    public static IPEndPoint? EndPointOf(Multiaddr address) =>
        address.Parts is [("ip4" or "ip6", var ip), ("tcp", var port)] ? new IPEndPoint(IPAddress.Parse(ip), int.Parse(port)) : null;

    /// <exception cref="SocketException">The port cannot be bound.</exception>
    public static Socket Listen(IPEndPoint endPoint)
    {
        var socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(endPoint);
            socket.Listen();
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>A listener's addresses. One that listens on all interfaces has an address for each.</summary>
    public static IEnumerable<Multiaddr> AddressesOf(Socket listener)
    {
        var (bound, port) = listener.LocalEndPoint is IPEndPoint local ? (local.Address, local.Port) : (IPAddress.None, 0);
        return HostAddress.Expand(bound).Select(own => Multiaddr.OfTcp(own, port));
    }

    /// <summary>The other end of a connected socket.</summary>
    public static IPEndPoint RemoteOf(Socket socket) => socket.RemoteEndPoint as IPEndPoint ?? new IPEndPoint(IPAddress.None, 0);

    /// <summary>Connects to an address. A name is resolved at each dial, because its host may have moved.</summary>
    /// <exception cref="AttemptException">The address is not one of TCP, or the connection has failed.</exception>
    public static Task<Socket> Connect(Multiaddr address, CancellationToken cancellation) =>
        Connect(address, punchPort: null, cancellation);

    /// <inheritdoc cref="Connect(Multiaddr, CancellationToken)"/>
    /// <param name="punchPort">The port to dial from where that is possible, or null.</param>
    public static async Task<Socket> Connect(Multiaddr address, PunchPort? punchPort, CancellationToken cancellation)
    {
        if (HostAddress.Parse(address) is not { Network: "tcp", Suffix: "" } target)
            throw new AttemptException(DialCause.Unsupported, "this node dials only an IP address or a name with /tcp");
        try
        {
            var ips = await Resolve(target, cancellation);
            // The head start is in real time, like the kernel's timers that it races.
            return await HappyEyeballs.Connect(ips, Attempt, TimeProvider.System, cancellation);
        }
        catch (SocketException e)
        {
            throw Explain(e);
        }

        async Task<Socket> Attempt(IPAddress ip, CancellationToken over)
        {
            var remote = new IPEndPoint(ip, target.Port);
            if (punchPort is not null && await punchPort.TryConnectSocket(remote, over) is { } bound) return bound;
            return await ConnectOrDispose(new Socket(SocketType.Stream, ProtocolType.Tcp), remote, over);
        }
    }

    /// <summary>Connects a socket, and disposes of it if that fails.</summary>
    /// <exception cref="SocketException">The connection has failed.</exception>
    public static async Task<Socket> ConnectOrDispose(Socket socket, IPEndPoint remote, CancellationToken cancellation)
    {
        try
        {
            if (!socket.DualMode && remote.AddressFamily != socket.AddressFamily)
            {
                throw new SocketException((int)SocketError.AddressFamilyNotSupported);
            }

            await socket.ConnectAsync(remote, cancellation);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>The IP addresses of a host. There is at least one.</summary>
    /// <exception cref="SocketException">The name does not resolve.</exception>
    public static async Task<IPAddress[]> Resolve(HostAddress target, CancellationToken cancellation)
    {
        if (IPAddress.TryParse(target.Host, out var ip)) return [ip];
        var ips = await Dns.GetHostAddressesAsync(target.Host, target.Family, cancellation);
        return ips.Length > 0 ? ips : throw new SocketException((int)SocketError.NoData);
    }

    /// <summary>Names the cause of a failed connect.</summary>
    public static AttemptException Explain(SocketException failure) =>
        failure.SocketErrorCode == SocketError.ConnectionRefused
            ? new AttemptException(DialCause.Refused, "connection refused")
            : new AttemptException(
                DialCause.Unreachable, $"unreachable: {new SocketException((int)failure.SocketErrorCode).Message}");

    /// <summary>Tunes a connected socket for low latency. The stream owns the socket.</summary>
    public static NetworkStream StreamOf(Socket socket)
    {
        if (socket.AddressFamily != AddressFamily.Unix) Tune(socket);
        return new NetworkStream(socket, ownsSocket: true);
    }

    /// <summary>Keeps small messages from waiting in the kernel.</summary>
    public static void Tune(Socket socket)
    {
        socket.NoDelay = true;
        try
        {
            if (OperatingSystem.IsLinux())
                socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, NotSentLowWater, BitConverter.GetBytes(MaxUnsentBytes));
        }
        catch (SocketException)
        {
            // Sandboxed kernels lack the option. Votes may then wait longer behind blocks, and nothing else changes.
        }
    }
}

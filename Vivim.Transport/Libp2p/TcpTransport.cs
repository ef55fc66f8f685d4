using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;

namespace Vivim.Transport.Libp2p;

/// <summary>Plain TCP, at addresses such as <c>/ip4/192.0.2.1/tcp/4001</c>.</summary>
internal sealed class TcpTransport(TimeProvider clock, ILogger log) : IStreamTransport
{
    private readonly AcceptLoops loops = new(clock, log);

    public TransportType Type => TransportType.Tcp;

    /// <summary>The port that dials leave from where they can, or null if the node punches no holes.</summary>
    public PunchPort? PunchPort { get; set; }

    public bool Matches(Multiaddr address) => HostAddress.Parse(address) is { Network: "tcp", Suffix: "" };

    public bool CanListenOn(Multiaddr address) => Tcp.EndPointOf(address) is not null;

    public async Task<RawConnection> Dial(Multiaddr address, CancellationToken cancellation)
    {
        var socket = await Tcp.Connect(address, PunchPort, cancellation);
        return Wrap(socket, address) with { IsFromPunchPort = PunchPort?.IsSourceOf(socket) ?? false };
    }

    public Task<IReadOnlyList<Multiaddr>> Listen(Multiaddr address, Listener listener)
    {
        try
        {
            var socket = Tcp.Listen(
                Tcp.EndPointOf(address) ?? throw new IOException("it is no IP address with a TCP port"));
            loops.Start(socket, listener, WrapAccepted);
            return Task.FromResult<IReadOnlyList<Multiaddr>>([.. Tcp.AddressesOf(socket)]);
        }
        catch (SocketException e)
        {
            throw new IOException($"{e.Message}: change vivim.peers.listen", e);
        }
    }

    public ValueTask DisposeAsync() => loops.DisposeAsync();

    /// <summary>Makes the connection of a connected socket, which it then owns.</summary>
    public static RawConnection Wrap(Socket socket, Multiaddr address)
    {
        var ip = Tcp.RemoteOf(socket).Address;
        return new RawConnection(Tcp.StreamOf(socket), TransportType.Tcp, address, PlacesCore.OriginOf(ip))
        {
            RemoteIp = ip.IsIPv4MappedToIPv6 ? ip.MapToIPv4() : ip,
        };
    }

    private static RawConnection WrapAccepted(Socket socket)
    {
        var remote = Tcp.RemoteOf(socket);
        return Wrap(socket, Multiaddr.OfTcp(remote.Address, remote.Port));
    }
}

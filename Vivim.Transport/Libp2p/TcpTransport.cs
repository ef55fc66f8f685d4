using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;

namespace Vivim.Transport.Libp2p;

/// <summary>Plain TCP, at addresses such as <c>/ip4/192.0.2.1/tcp/4001</c>.</summary>
internal sealed class TcpTransport(TimeProvider clock, ILogger log) : IStreamTransport
{
    private readonly AcceptLoops loops = new(clock, log);

    public TransportType Type => TransportType.Tcp;

    public bool Matches(Multiaddr address) => HostAddress.Parse(address) is { Network: "tcp", Suffix: "" };

    public bool CanListenOn(Multiaddr address) => Tcp.EndPointOf(address) is not null;

    public async Task<RawConnection> Dial(Multiaddr address, CancellationToken cancellation)
    {
        var socket = await Tcp.Connect(address, cancellation);
        return new RawConnection(Tcp.StreamOf(socket), Type, address, PlacesCore.OriginOf(Tcp.RemoteOf(socket).Address));
    }

    public Task<IReadOnlyList<Multiaddr>> Listen(Multiaddr address, Listener listener)
    {
        try
        {
            var socket = Tcp.Listen(
                Tcp.EndPointOf(address) ?? throw new IOException("it is no IP address with a TCP port"));
            loops.Start(socket, listener, Wrap);
            return Task.FromResult<IReadOnlyList<Multiaddr>>([.. Tcp.AddressesOf(socket)]);
        }
        catch (SocketException e)
        {
            throw new IOException($"{e.Message}: change vivim.peers.listen", e);
        }
    }

    public ValueTask DisposeAsync() => loops.DisposeAsync();

    private RawConnection Wrap(Socket socket)
    {
        var remote = Tcp.RemoteOf(socket);
        var address = Multiaddr.OfTcp(remote.Address, remote.Port);
        return new RawConnection(Tcp.StreamOf(socket), Type, address, PlacesCore.OriginOf(remote.Address));
    }
}

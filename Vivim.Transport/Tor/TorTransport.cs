using Microsoft.Extensions.Logging;
using Vivim.Extensions;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Libp2p;

namespace Vivim.Transport.Tor;

/// <summary>
/// Tor, through its daemon: dials by SOCKS5, and an onion service at an address such as <c>/onion3/NAME:4001</c>.
/// It also dials a TCP address, through an exit.
/// </summary>
/// <param name="key">Null if the node has no onion service.</param>
internal sealed class TorTransport(TorSettings settings, OnionKey? key, TimeProvider clock, ILogger log) : IStreamTransport
{
    /// <summary>Tor hides where peers come from, so all of them count as one address against the limits.</summary>
    public const string Origin = "tor";

    private const string NoSocks = "no Tor daemon is named: install tor, and set peers.tor.socks = \"127.0.0.1:9050\"";

    private readonly AcceptLoops loops = new(clock, log);
    private readonly OnionService? service =
        key is not null && settings.Control is { } control ? new(key, control, settings.Password, clock, log) : null;

    public TransportType Type => TransportType.Tor;

    public IReadOnlyList<Loop> Loops => service is null ? [] : [service.Loop];

    public string? DialObstacle => settings.Socks is null ? NoSocks : null;

    /// <summary>Tor has to fetch the service's descriptor and build three circuits.</summary>
    public TimeSpan ExtraDialTime => TimeSpan.FromSeconds(50);

    /// <summary>Whether an address is an onion service's.</summary>
    public static bool IsOnion(Multiaddr address) => address.Parts is [("onion3", _)];

    public bool Matches(Multiaddr address) => IsOnion(address);

    public bool CanListenOn(Multiaddr address) => address == key?.Address;

    public async Task<RawConnection> Dial(Multiaddr address, CancellationToken cancellation)
    {
        var (host, port) = GetDestination(address);
        var stream = await ConnectSocks(cancellation);
        try
        {
            await Socks5.Greet(stream, isolation: host, cancellation);
            await Socks5.Connect(stream, host, port, cancellation);
            return new RawConnection(stream, Type, address, Origin);
        }
        catch
        {
            await stream.DisposeAsync();
            throw;
        }
    }

    /// <summary>Does not wait for Tor, so that a node starts while its daemon is down.</summary>
    public Task<IReadOnlyList<Multiaddr>> Listen(Multiaddr address, Listener listener)
    {
        if (service is null) throw new IOException("peers.tor.control is not set");
        var listening = TorSockets.Listen(settings.Target);
        service.SetTarget(listening.LocalEndPoint);
        loops.Start(listening, listener, socket => new RawConnection(Tcp.StreamOf(socket), Type, address, Origin));
        return Task.FromResult<IReadOnlyList<Multiaddr>>([address]);
    }

    public async Task<string?> Diagnose(CancellationToken cancellation)
    {
        if (settings.Socks is null) return service?.Problem;
        try
        {
            await using var stream = await ConnectSocks(cancellation);
            await Socks5.Greet(stream, isolation: "doctor", cancellation);
            return service?.Problem;
        }
        catch (IOException e)
        {
            return e.Message;
        }
    }

    public ValueTask DisposeAsync() => loops.DisposeAsync();

    private static (string Host, int Port) GetDestination(Multiaddr address)
    {
        if (HostAddress.Parse(address) is { } tcp) return (tcp.Host, tcp.Port);
        var nameAndPort = address.Parts[0].Value.Split(':');
        return ($"{nameAndPort[0]}.onion", int.Parse(nameAndPort[1]));
    }

    private Task<Stream> ConnectSocks(CancellationToken cancellation) => TorSockets.Connect(
        settings.Socks ?? throw new AttemptException(DialCause.Unsupported, NoSocks), "peers.tor.socks", cancellation);
}

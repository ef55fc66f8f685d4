using System.Net.Quic;
using System.Reflection;
using Vivim.Faults.Peers;
using Vivim.Protocol.Peers;
using Vivim.Tests.Actors.Remoting;
using Vivim.Tests.Transport.Tor;
using Vivim.Transport;
using Vivim.Transport.Connections;
using Vivim.Transport.Http;
using Xunit.Sdk;

namespace Vivim.Tests.Transport;

/// <summary>The ways in which two nodes can be connected.</summary>
public enum Link
{
    Tcp,
    Ws,
    Wss,
    Http3ByCaddy,
    Http3Native,
    Tor,
}

/// <summary>One row of a theory. It is skipped where the link's program or library is missing.</summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
internal sealed class LinkDataAttribute : DataAttribute
{
    public LinkDataAttribute(Link link)
    {
        Link = link;
        Skip = link switch
        {
            Link.Http3ByCaddy => Caddy.Missing!,
            Link.Http3Native when !QuicListener.IsSupported => "native QUIC needs libmsquic, which this machine lacks",
            Link.Tor => TorNetwork.Missing!,
            _ => null!,
        };
    }

    public Link Link { get; }

    public override IEnumerable<object[]> GetData(MethodInfo testMethod) => [[Link]];
}

/// <summary>
/// Starts peers on any links, with the certificates and the programs that those need, and stops them all.
/// Each peer has a clock of its own that stands still, so a busy machine causes no timeout.
/// </summary>
internal sealed class TransportLab : IAsyncDisposable
{
    /// <summary>No tick renews the rates, so they must last for a whole test.</summary>
    private static readonly ConnectionLimits Roomy = new()
    {
        MaxPerAddress = 1_000,
        HighWater = 1_000,
        StrangerBytesPerSecond = 1L << 40,
        ProtectedBytesPerSecond = 1L << 40,
    };

    private readonly Dictionary<TestPeer, VirtualTime> clocks = [];
    private readonly Dictionary<TestPeer, Caddy> caddies = [];
    private int certificates;

    public Pki Pki { get; } = new();

    /// <summary>The IP address at which peers listen.</summary>
    public string Host { get; set; } = "127.0.0.1";

    /// <summary>The host that new certificates name, if it is not <see cref="Host"/>.</summary>
    public string? CertifiedHost { get; set; }

    /// <summary>The daemon of all peers with the link Tor.</summary>
    public TorDaemon? Tor { get; set; }

    public static TransportType TypeOf(Link link) => link switch
    {
        Link.Tcp => TransportType.Tcp,
        Link.Ws or Link.Wss => TransportType.WebSocket,
        Link.Tor => TransportType.Tor,
        _ => TransportType.Http3,
    };

    public VirtualTime ClockOf(TestPeer peer) => clocks[peer];

    public Caddy CaddyOf(TestPeer peer) => caddies[peer];

    /// <summary>Starts a peer that listens on these links. Its addresses are in the same order.</summary>
    public Task<TestPeer> Start(params Link[] links) => Start(settings => settings, links);

    /// <inheritdoc cref="Start(Link[])"/>
    public async Task<TestPeer> Start(Func<TransportSettings, TransportSettings> change, params Link[] links)
    {
        var (certificate, key) = Pki.Issue($"peer-{++certificates}", TimeSpan.FromDays(1), CertifiedHost ?? Host);
        var caddy = links.Contains(Link.Http3ByCaddy)
            ? await Caddy.Start(Repository.PathOf("deploy", "caddy", "Caddyfile"), new(certificate, key, Pki.Authority), Host)
            : null;
        var settings = new TransportSettings { Tls = new TlsFiles(certificate, key, Pki.Authority), Http3Proxy = caddy?.Proxy };
        if (links.Contains(Link.Tor)) settings = settings with { Tor = Tor!.Settings };
        var clock = new VirtualTime();
        var peer = new TestPeer(change(settings), Roomy, clock);
        clocks[peer] = clock;
        if (caddy is not null) caddies[peer] = caddy;
        await Listen(peer, links, caddy);
        return peer;
    }

    /// <summary>Moves a peer's clock on in steps, because the timer that a test waits for may not be set yet.</summary>
    public Task AdvanceUntil(TestPeer peer, TimeSpan step, Func<bool> condition) => Eventually.Async(() =>
    {
        if (condition()) return Task.FromResult(true);
        clocks[peer].Advance(step);
        return Task.FromResult(false);
    });

    public async Task Stop(TestPeer peer)
    {
        var stopped = peer.DisposeAsync().AsTask();
        // A goodbye that nobody answers ends only by its timeout.
        while (await Task.WhenAny(stopped, Task.Delay(50)) != stopped) clocks[peer].Advance(TimeSpan.FromSeconds(1));
        await stopped;
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(clocks.Keys.Select(Stop));
        foreach (var caddy in caddies.Values) await caddy.DisposeAsync();
        Pki.Dispose();
    }

    private async Task Listen(TestPeer peer, Link[] links, Caddy? caddy)
    {
        var listen = links.Select(link => link switch
        {
            Link.Tcp => $"/ip4/{Host}/tcp/0",
            Link.Ws => $"/ip4/{Host}/tcp/0/ws",
            Link.Wss => $"/ip4/{Host}/tcp/0/tls/ws",
            Link.Http3Native => $"/ip4/{Host}/udp/0/quic-v1/http",
            Link.Http3ByCaddy => $"/ip4/127.0.0.1/tcp/{caddy!.NodePort}/http",
            _ => $"{new OnionKey(peer.Key).Address}",
        });
        await peer.Transport.Listen(listen.Select(Multiaddr.Parse), []);
        peer.Addresses =
        [
            .. peer.Transport.Addresses.Select(bound => Http3Transport.IsBackend(bound)
                ? Multiaddr.Parse($"/ip4/{Host}/udp/{caddy!.PeerPort}/quic-v1/http")
                : bound),
        ];
    }
}

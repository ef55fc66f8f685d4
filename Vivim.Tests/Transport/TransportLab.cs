using Vivim.Protocol.Peers;
using Vivim.Tests.Actors.Remoting;
using Vivim.Transport;
using Vivim.Transport.Connections;
using Vivim.Transport.Http;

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
    WebRtc,
    WebRtcTls,
    WebRtcOverConnection,
}

/// <summary>
/// Starts peers with certificates of one authority, and stops them all. <see cref="ProgramLab"/> adds Caddy and Tor.
/// Each peer has a clock of its own that stands still, so a busy machine causes no timeout.
/// </summary>
internal class TransportLab : IAsyncDisposable
{
    /// <summary>No tick renews the rates, so they must last for a whole test. No handshake ends by a moved clock.</summary>
    private static readonly ConnectionLimits Roomy = new()
    {
        HandshakeLimit = TimeSpan.FromHours(1),
        MaxPerAddress = 1_000,
        HighWater = 1_000,
        StrangerBytesPerSecond = 1L << 40,
        ProtectedBytesPerSecond = 1L << 40,
    };

    private readonly Dictionary<TestPeer, FakeTimeProvider> clocks = [];
    private int certificates;

    public Pki Pki { get; } = new();

    /// <summary>The IP address at which peers listen.</summary>
    public string Host { get; set; } = "127.0.0.1";

    /// <summary>The host that new certificates name, if it is not <see cref="Host"/>.</summary>
    public string? CertifiedHost { get; set; }

    public static TransportType TypeOf(Link link) => link switch
    {
        Link.Tcp => TransportType.Tcp,
        Link.Ws or Link.Wss => TransportType.WebSocket,
        Link.Tor => TransportType.Tor,
        Link.WebRtc or Link.WebRtcTls => TransportType.WebRtc,
        _ => TransportType.Http3,
    };

    public FakeTimeProvider ClockOf(TestPeer peer) => clocks[peer];

    /// <summary>Starts a peer that listens on these links. Its addresses are in the same order.</summary>
    public Task<TestPeer> Start(params Link[] links) => Start(settings => settings, links);

    /// <inheritdoc cref="Start(Link[])"/>
    public async Task<TestPeer> Start(Func<TransportSettings, TransportSettings> change, params Link[] links)
    {
        var (certificate, key) = Pki.Issue($"peer-{++certificates}", TimeSpan.FromDays(1), CertifiedHost ?? Host);
        var settings = await Equip(new TransportSettings { Tls = new TlsFiles(certificate, key, Pki.Authority) }, links);
        var clock = new CountingTime();
        var peer = new TestPeer(change(settings), Roomy, clock);
        clocks[peer] = clock;

        // A loop sets its timer on another thread, and would miss the time that a test lets pass before.
        var ticking = peer.Transport.Upkeep.Concat(peer.Transport.RoutingLoops).Count(loop => loop.Interval is not null);
        await Eventually.Async(() => Task.FromResult(clock.Timers >= ticking));
        await peer.Transport.Listen(links.Select(link => Multiaddr.Parse(GetListenAddress(link, peer))), []);
        peer.Addresses = [.. peer.Transport.Addresses.Select(GetPublicAddress)];
        return peer;
    }

    /// <summary>Moves a peer's clock on in steps, because the timer that a test waits for may not be set yet.</summary>
    public Task AdvanceUntil(TestPeer peer, TimeSpan step, Func<bool> condition) => Eventually.Async(() =>
    {
        if (condition()) return Task.FromResult(true);
        clocks[peer].Advance(step);
        return Task.FromResult(false);
    });

    public virtual async ValueTask DisposeAsync()
    {
        await Task.WhenAll(clocks.Keys.Select(Stop));
        Pki.Dispose();
    }

    /// <summary>Starts what a new peer needs for its links.</summary>
    protected virtual Task<TransportSettings> Equip(TransportSettings settings, Link[] links) => Task.FromResult(settings);

    protected virtual string GetListenAddress(Link link, TestPeer peer) => link switch
    {
        Link.Tcp => $"/ip4/{Host}/tcp/0",
        Link.Ws => $"/ip4/{Host}/tcp/0/ws",
        Link.Wss => $"/ip4/{Host}/tcp/0/tls/ws",
        Link.Http3Native => $"/ip4/{Host}/udp/0/quic-v1/http",
        Link.WebRtc => $"/ip4/{Host}/tcp/0/http/webrtc",
        Link.WebRtcTls => $"/ip4/{Host}/tcp/0/tls/http/webrtc",
        Link.WebRtcOverConnection => "/webrtc",
        _ => throw new ArgumentOutOfRangeException(nameof(link), link, "it needs a program"),
    };

    protected virtual Multiaddr GetPublicAddress(Multiaddr bound) => bound;

    private async Task Stop(TestPeer peer)
    {
        var stopped = peer.DisposeAsync().AsTask();
        // A goodbye that nobody answers ends only by its timeout.
        while (!await stopped.EndsWithin(50)) clocks[peer].Advance(TimeSpan.FromSeconds(1));
        await stopped;
    }
}

using System.Runtime.CompilerServices;
using Vivim.Protocol.Peers;
using Vivim.Transport;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Discovery;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Overlays;
using Vivim.Transport.Relay;

namespace Vivim.Tests.Transport;

/// <summary>A transport on loopback with its overlay.</summary>
internal sealed record OverlayPeer(TestPeer Peer, Overlay Overlay)
{
    public MultiTransport Transport => Peer.Transport;

    public PeerId Id => Peer.Id;

    /// <summary>Its listener's address, ending in its id.</summary>
    public Multiaddr Address => Transport.BoundAddresses[0].WithPeer(Id);

    /// <summary>The address of any peer that has a reservation here.</summary>
    public Multiaddr Circuit => new CircuitAddress(Id, Address.WithoutPeer()).ToMultiaddr();

    public HashSet<PeerId> Peers => [.. Transport.Connections.Select(connection => connection.Peer)];

    public async Task<Libp2pConnection> Connect(Multiaddr address)
    {
        var connection = await Transport.Dial(address.Peer!.Value, [address.WithoutPeer()], default);
        await connection.Introduced;
        return connection;
    }

    public async Task<RelayStanding> Reserve(Multiaddr relay) =>
        await Overlay.Reservations.Reserve(await Connect(relay), default);
}

/// <summary>Starts overlays that share one clock, and stops them all.</summary>
/// <param name="clock">A <see cref="FakeTimeProvider"/> moves only while a test waits in <see cref="AdvanceUntil"/>.</param>
internal sealed class OverlayLab(TimeProvider clock) : IAsyncDisposable
{
    private static readonly ConnectionLimits Roomy = new()
    {
        HandshakeLimit = TimeSpan.FromHours(1),
        MaxPerAddress = 1_000,
        HighWater = 1_000,
        StrangerBytesPerSecond = 1L << 40,
    };

    private readonly List<OverlayPeer> peers = [];

    /// <summary>Starts a peer that takes every connection for one of its network, as a hello would have it.</summary>
    public async Task<OverlayPeer> Start(
        OverlaySettings? settings = null, bool listens = true, KnownPeersFile? file = null, TransportSettings? transports = null)
    {
        var peer = new TestPeer(transports ?? new TransportSettings(), Roomy, clock);
        peer.Transport.OnConnection(connection => Task.FromResult(connection.IsActive = true));
        var started = new OverlayPeer(peer, new Overlay(peer.Transport, peer.Key, settings ?? new OverlaySettings()));
        peers.Add(started);
        started.Overlay.Serve();
        await peer.Transport.Listen(listens ? [TestPeer.AnyPort] : [], []);
        started.Overlay.Join(file);
        peer.Loops.Start([.. started.Overlay.ListDiscoveryLoops(), .. started.Overlay.ListNatLoops()]);
        peer.Loops.Start(started.Overlay.Reservations.Loop);
        if (started.Overlay.Keeper is { } keeper) peer.Loops.Start(keeper.Loop);
        return started;
    }

    public Task<OverlayPeer> StartRelay(RelayLimits? limits = null) =>
        Start(new OverlaySettings { RelayLimits = limits ?? new() });

    /// <summary>Moves the clock only while all connections are idle, so that a busy machine causes no timeout.</summary>
    public Task AdvanceUntil(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "")
    {
        var before = -1L;
        return Eventually.Async(
            () =>
            {
                if (condition()) return Task.FromResult(true);
                var totals = peers.Select(peer => peer.Transport.Totals).ToList();
                var traffic = totals.Sum(one => one.BytesReceived + one.BytesSent);
                if (traffic == before) (clock as FakeTimeProvider)?.Advance(TimeSpan.FromSeconds(1));
                before = traffic;
                return Task.FromResult(false);
            },
            what);
    }

    public async Task Stop(OverlayPeer peer)
    {
        peers.Remove(peer);
        var stopped = peer.Peer.DisposeAsync().AsTask();
        // A goodbye that nobody answers ends only by its timeout.
        while (!await stopped.EndsWithin(200))
        {
            (clock as FakeTimeProvider)?.Advance(TimeSpan.FromSeconds(1));
        }
        await stopped;
        peer.Overlay.Dispose();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var peer in peers.ToList()) await Stop(peer);
    }
}

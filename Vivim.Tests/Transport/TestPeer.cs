using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Transport;
using Vivim.Transport.Connections;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Scores;

namespace Vivim.Tests.Transport;

/// <summary>A transport that listens on a free port of loopback, and echoes.</summary>
internal sealed class TestPeer : IAsyncDisposable
{
    public const string Echo = "/echo/1.0.0";

    public static readonly Multiaddr AnyPort = Multiaddr.Parse("/ip4/127.0.0.1/tcp/0");

    /// <summary>Generous, so that a busy machine fails no handshake.</summary>
    public static readonly ConnectionLimits Patient = new() { HandshakeLimit = TimeSpan.FromSeconds(60) };

    public TestPeer(ConnectionLimits? limits = null, TimeProvider? clock = null)
        : this(new TransportSettings(), limits ?? Patient, clock ?? TimeProvider.System)
    {
        Assert.True(Transport.Listen([AnyPort], []).IsCompletedSuccessfully);
        Addresses = Transport.Addresses;
    }

    /// <summary>Makes a peer that does not listen yet.</summary>
    public TestPeer(TransportSettings settings, ConnectionLimits limits, TimeProvider clock)
    {
        Book = new PeerBook(clock);
        Transports = settings.CreateTransports(settings.Tor.Control is null ? null : new OnionKey(Key), clock, NullLogger.Instance);
        Transport = new MultiTransport(Key, Transports, limits, Book, clock, NullLogger.Instance);
        Loops = new TestLoops(clock);
        Loops.Start([.. Transport.Upkeep, .. Transport.RoutingLoops]);
        Transport.Handle(Echo, maxPerConnection: 2_048, (stream, cancellation) => stream.CopyToAsync(stream, 16 << 10, cancellation));
    }

    public SigningKey Key { get; } = SigningKey.Generate();

    public TestLoops Loops { get; }

    public PeerBook Book { get; }

    public MultiTransport Transport { get; }

    public PeerId Id => Transport.Self;

    public TransportSet Transports { get; }

    /// <summary>Where others dial this peer.</summary>
    public IReadOnlyList<Multiaddr> Addresses { get; set; } = [];

    public Multiaddr Address => Addresses[0];

    /// <summary>Writes bytes to a new echo stream, closes its writing, and returns all that comes back.</summary>
    public static async Task<byte[]> EchoOver(IConnection connection, byte[] bytes)
    {
        await using var stream = await connection.OpenStream(Echo, default);
        using var back = new MemoryStream();
        var reading = stream.CopyToAsync(back);
        await stream.WriteAsync(bytes);
        stream.CloseWrite();
        await reading;
        return back.ToArray();
    }

    public Task<IConnection> Connect(TestPeer other) => Transport.Connect(other.Id, [other.Address], default);

    public async ValueTask DisposeAsync()
    {
        await Loops.DisposeAsync();
        await Transport.DisposeAsync();
        Key.Dispose();
    }
}

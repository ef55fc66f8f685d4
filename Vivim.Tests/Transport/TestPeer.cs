using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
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
    {
        clock ??= TimeProvider.System;
        Book = new PeerBook(clock);
        Transport = new Libp2pTransport(Key, limits ?? Patient, Book, clock, NullLogger.Instance);
        Transport.Handle(Echo, maxPerConnection: 2_048, (stream, cancellation) => stream.CopyToAsync(stream, 16 << 10, cancellation));
        Transport.Listen([AnyPort], []);
    }

    public SigningKey Key { get; } = SigningKey.Generate();

    public PeerBook Book { get; }

    public Libp2pTransport Transport { get; }

    public PeerId Id => Transport.Self;

    public Multiaddr Address => Transport.Addresses[0];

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
        await Transport.DisposeAsync();
        Key.Dispose();
    }
}

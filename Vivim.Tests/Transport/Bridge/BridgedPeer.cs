using System.Collections.Concurrent;
using Akka.Streams;
using Vivim.Actors.Peers;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;
using Vivim.Transport.Bridge;

namespace Vivim.Tests.Transport.Bridge;

/// <summary>A transport with a bridge and a router. It has a small and a large lane, on which an empty message is malformed.</summary>
internal sealed class BridgedPeer
{
    public const int SmallBytes = 1_024, LargeBytes = 1 << 20;

    public static readonly Hello UsualHello = new(Hello.CurrentVersion, "test", Hash256.Zero);
    public static readonly TimeSpan StallLimit = TimeSpan.FromSeconds(30);

    public BridgedPeer(TestPeer peer, IMaterializer materializer, Hello hello)
    {
        var router = new PeerRouter();
        (Peer, Small, Large) = (peer, ChannelOf(router, "small", SmallBytes), ChannelOf(router, "large", LargeBytes));
        Small.Listen((_, message) => SmallReceived.Enqueue(message));
        Large.ListenAndHold((_, message) =>
        {
            LargeReceived.Enqueue(message);
            return LargeHandled;
        });
        Bridge = new PeerBridge(peer.Transport, peer.Book, (other, reason) => Reports.Enqueue((other, reason)));
        router.ConnectOutsiders(Bridge);
        Context = new BridgeContext(router, peer.Book, materializer, StallLimit, LaneTime);
        Bridge.Start(new PeerGreeting(hello.ToBytes(), other => hello.RefusalOf(other.Span)), Context);
    }

    public TestPeer Peer { get; }

    public PeerId Id => Peer.Id;

    public PeerBridge Bridge { get; }

    public BridgeContext Context { get; }

    /// <summary>The clock of the lanes alone. Moving it neither times out a ping nor restores a score.</summary>
    public FakeTimeProvider LaneTime { get; } = new();

    public PeerChannel<byte[]> Small { get; }

    public PeerChannel<byte[]> Large { get; }

    public ConcurrentQueue<byte[]> SmallReceived { get; } = new();

    public ConcurrentQueue<byte[]> LargeReceived { get; } = new();

    /// <summary>The large lane's listener is busy until this task ends.</summary>
    public Task LargeHandled { get; set; } = Task.CompletedTask;

    public ConcurrentQueue<(PeerId Peer, string? Reason)> Reports { get; } = new();

    private static PeerChannel<byte[]> ChannelOf(PeerRouter router, string name, int maxBytes) => new(
        router,
        new PeerLane(name, maxBytes) { MessagesPerSecond = 10_000 },
        message => message,
        bytes => bytes.IsEmpty ? throw new MalformedException("it is empty") : bytes.ToArray());
}

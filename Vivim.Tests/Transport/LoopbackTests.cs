using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Libp2p;

namespace Vivim.Tests.Transport;

/// <summary>Real transports on loopback. Their clock stands still unless a test moves it, so a busy machine causes no timeout.</summary>
public abstract class LoopbackTests : IAsyncLifetime
{
    /// <summary>No tick renews the rates, so they must last for a whole test.</summary>
    private protected static readonly ConnectionLimits Roomy =
        new() { MaxPerAddress = 1_000, HighWater = 1_000, StrangerBytesPerSecond = 1L << 40, ProtectedBytesPerSecond = 1L << 40 };

    private readonly List<TestPeer> peers = [];
    private readonly List<IDisposable> owned = [];

    private protected FakeTimeProvider Time { get; } = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public virtual async ValueTask DisposeAsync()
    {
        owned.ForEach(one => one.Dispose());
        var stopped = Task.WhenAll(peers.Select(peer => peer.DisposeAsync().AsTask()));
        // A goodbye that nobody answers ends only by its timeout.
        while (!await stopped.EndsWithin(50)) Time.Advance(TimeSpan.FromSeconds(1));
        await stopped;
        GC.SuppressFinalize(this);
    }

    private protected static Task Until(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        Eventually.Async(() => Task.FromResult(condition()), what);

    /// <summary>Moves a clock on in steps, because the timer that a test waits for may not be set yet.</summary>
    private protected static Task AdvanceUntil(
        FakeTimeProvider time, TimeSpan step, Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "") => Until(
        () =>
        {
            if (condition()) return true;
            time.Advance(step);
            return false;
        },
        what);

    /// <summary>A handler that never reads its stream.</summary>
    private protected static Task Ignore(PeerStream _, CancellationToken ended) => Task.Delay(Timeout.Infinite, ended);

    private protected static TaskCompletionSource NewGate() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private protected static async Task AssertEchoes(IConnection connection) =>
        Assert.Equal([1, 2, 3], await TestPeer.EchoOver(connection, [1, 2, 3]));

    private protected TestPeer NewPeer(ConnectionLimits? limits = null)
    {
        peers.Add(new TestPeer(limits ?? Roomy, Time));
        return peers[^1];
    }

    private protected T Own<T>(T disposable)
        where T : IDisposable
    {
        owned.Add(disposable);
        return disposable;
    }

    /// <summary>A port at which the test itself answers.</summary>
    private protected (Socket Socket, Multiaddr Address) NewPort()
    {
        var socket = Own(Tcp.Listen(new IPEndPoint(IPAddress.Loopback, 0)));
        return (socket, Tcp.AddressesOf(socket).Single());
    }

    private protected async Task<Stream> Accept(Socket port) => Own(Tcp.StreamOf(await port.AcceptAsync()));

    private protected async Task<Stream> ConnectTcp(TestPeer node) => Own(Tcp.StreamOf(await Tcp.Connect(node.Address, default)));

    /// <summary>Gets through the handshake under a new id. The test then writes yamux frames by hand.</summary>
    private protected async Task<(PeerId Id, Stream Stream)> ConnectRaw(TestPeer node)
    {
        using var key = SigningKey.Generate();
        using var upgrader = new Upgrader(key);
        var (id, secured) = (PeerId.Of(key.PublicKey), await upgrader.Outbound(await ConnectTcp(node), node.Id, default));
        await Until(() => node.Transport.StateOf(id) == ConnectionState.Connected);
        return (id, secured.Stream);
    }
}

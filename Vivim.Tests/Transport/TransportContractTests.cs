using System.Collections.Concurrent;
using System.Security.Cryptography;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Tests.Transport.Tor;
using Vivim.Tests.Transport.Yamux;
using Vivim.Transport.Connections;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Messages;
using Vivim.Transport.Yamux;

namespace Vivim.Tests.Transport;

/// <summary>What <see cref="ITransport"/> promises, over every transport.</summary>
[SoakTest(SoakPart.Tor)]
public sealed class TransportContractTests : IAsyncLifetime
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly ProgramLab lab = new();
    private TestPeer dialer = null!;
    private TestPeer listener = null!;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => lab.DisposeAsync();

    [Theory]
    [SystemTest(SystemPart.Transports)]
    [SystemTest(SystemPart.WebRtc)]
    [InlineData(Link.Tcp)]
    [InlineData(Link.Ws)]
    [InlineData(Link.Wss)]
    [InlineData(Link.Http3ByCaddy)]
    [InlineData(Link.Http3Native)]
    [InlineData(Link.WebRtc)]
    public async Task A_transport_keeps_the_contract(Link link)
    {
        dialer = await lab.Start(link);
        listener = await lab.Start(link);
        await AwaitListener();

        await RefusesAnImpostor();
        var connection = await ProvesThePeerAndNamesTheTransport(TransportLab.TypeOf(link));
        await EchoesMoreThanAWindowAfterAHalfClose(connection);
        await DeliversARepeatedMessageOnce();
        await HoldsBackTheWriterOfAStalledStreamOnly(connection);
        await ResetsAnOversizedMessage(connection);
        await TellsWhyItDisconnects(connection);
        await EndsAConnectionWithAnOversizedFrame();
        await EndsAConnectionThatIsNeverRead();
    }

    [Theory]
    [InlineData(Link.Tor)]
    public async Task Tor_keeps_the_contract(Link link)
    {
        Need.Present(TorNetwork.Missing);
        await using var network = await TorNetwork.Start();
        lab.Tor = await network.AddClient();
        await A_transport_keeps_the_contract(link);
    }

    private static Task Until(Func<bool> condition) => Eventually.Async(() => Task.FromResult(condition()));

    /// <summary>An onion service is reachable some seconds after its start.</summary>
    private Task AwaitListener() => Eventually.ValueAsync(
        () => Record.ExceptionAsync(() => dialer.Transport.Probe(listener.Id, listener.Address, default)).AsTask(),
        failure => failure is null,
        failure => $"{failure}");

    private async Task RefusesAnImpostor()
    {
        using var wanted = SigningKey.Generate();
        var failure = await Assert.ThrowsAsync<DialException>(
            () => dialer.Transport.Connect(PeerId.Of(wanted.PublicKey), [listener.Address], default));

        Assert.Equal(DialCause.OtherPeer, Assert.Single(failure.Failures).Cause);
        Assert.Contains($"another peer answers there: {listener.Id}", failure.Message, StringComparison.Ordinal);
        Assert.Empty(dialer.Transport.Connections.Concat(listener.Transport.Connections));
    }

    private async Task<IConnection> ProvesThePeerAndNamesTheTransport(TransportType type)
    {
        Assert.Equal(ConnectionState.Disconnected, dialer.Transport.StateOf(listener.Id));
        var connection = await dialer.Connect(listener);
        await Until(() => connection.Description is not null && listener.Transport.Connections.Count == 1);

        var inbound = listener.Transport.Connections[0];
        Assert.Equal((listener.Id, type, listener.Address), (connection.Peer, connection.Transport, connection.Address));
        Assert.Equal((dialer.Id, type, true), (inbound.Peer, inbound.Transport, inbound.IsInbound));
        Assert.Equal(ConnectionState.Connected, dialer.Transport.StateOf(listener.Id));
        return connection;
    }

    private async Task EchoesMoreThanAWindowAfterAHalfClose(IConnection connection)
    {
        var bytes = RandomNumberGenerator.GetBytes(3 << 20);
        Assert.Equal(bytes, await TestPeer.EchoOver(connection, bytes));
        Assert.Equal(bytes, await TestPeer.EchoOver(listener.Transport.Connections[0], bytes));
    }

    private async Task DeliversARepeatedMessageOnce()
    {
        var topics = new ConcurrentQueue<string>();
        listener.Transport.OnMessage(message =>
        {
            topics.Enqueue(message.Topic);
            return Task.CompletedTask;
        });
        var first = new TransportMessage(listener.Id, "first", new byte[TransportMessage.MaxPayloadBytes]);
        foreach (var message in (TransportMessage[])[first, first, new(listener.Id, "second", default)])
        {
            Assert.IsType<SendResult.Delivered>(await dialer.Transport.Send(message, default));
        }

        await Until(() => topics.Contains("second"));
        Assert.Equal(["first", "second"], topics);
    }

    private async Task HoldsBackTheWriterOfAStalledStreamOnly(IConnection connection)
    {
        const int PieceBytes = 16 << 10;
        listener.Transport.Handle("/stalled", 1, (_, ended) => Task.Delay(Timeout.Infinite, ended));
        await using var stalled = await connection.OpenStream("/stalled", default);
        var written = 0;
        var writing = Task.Run(async () =>
        {
            while (true)
            {
                await stalled.WriteAsync(new byte[PieceBytes]);
                Interlocked.Add(ref written, PieceBytes);
            }
        });

        await Until(() => Volatile.Read(ref written) >= 256 << 10);
        Assert.Equal(1 << 20, (await TestPeer.EchoOver(connection, new byte[1 << 20])).Length);
        Assert.InRange(Volatile.Read(ref written), 0, (256 + 128) << 10);
        stalled.Reset();
        await Assert.ThrowsAsync<IOException>(() => writing);
    }

    private async Task ResetsAnOversizedMessage(IConnection connection)
    {
        await using var stream = await connection.OpenStream(Messenger.ProtocolId, default);
        await stream.Confirm(default);
        await stream.WriteAsync(Varint.Of(100 << 20));

        await Assert.ThrowsAsync<IOException>(() => stream.ReadAsync(new byte[1]).AsTask());
        var offence = Assert.Single(listener.Book.StandingOf(dialer.Id).Offences);
        Assert.Contains("a message of 104857600 bytes, at most", offence.Reason, StringComparison.Ordinal);
    }

    private async Task TellsWhyItDisconnects(IConnection connection)
    {
        await listener.Transport.Disconnect(dialer.Id, "closing time");

        Assert.Equal("the peer said goodbye: closing time", await connection.Closed);
        Assert.Equal(ConnectionState.Disconnected, dialer.Transport.StateOf(listener.Id));
    }

    private async Task EndsAConnectionWithAnOversizedFrame()
    {
        var (stream, accepted) = await ConnectByHand();
        await using var owned = stream;
        await stream.WriteAsync(YamuxFrame.Of(FrameType.Data, FrameFlags.Syn, stream: 1, length: uint.MaxValue));

        Assert.Matches("^the peer broke the protocol: .*4294967295", await accepted.Closed);
    }

    private async Task EndsAConnectionThatIsNeverRead()
    {
        var (stream, accepted) = await ConnectByHand();
        await using var owned = stream;
        // With a window this large, only the transport's own buffers stop the writer.
        await using var flood = await accepted.OpenStream("/flood", default);
        foreach (var id in (uint[])[2, 4])
        {
            await stream.WriteAsync(YamuxFrame.Of(FrameType.WindowUpdate, FrameFlags.Ack, id, 1 << 30));
        }

        var writing = Task.Run(async () =>
        {
            var piece = new byte[64 << 10];
            while (true) await flood.WriteAsync(piece);
        });
        await Until(() => accepted.Counts.BytesSent > 64 << 10);

        await lab.AdvanceUntil(listener, Second, () => accepted.Closed.IsCompleted);
        Assert.Equal("the peer has not answered a ping for 15 s", await accepted.Closed);
        await Assert.ThrowsAsync<IOException>(() => writing);
        Assert.InRange(accepted.Counts.BytesSent, 0, 64 << 20);
    }

    /// <summary>Gets through the handshake under a new id. The test then writes yamux frames by hand.</summary>
    private async Task<(Stream Stream, IConnection Accepted)> ConnectByHand()
    {
        using var key = SigningKey.Generate();
        using var upgrader = new Upgrader(key);
        var id = PeerId.Of(key.PublicKey);
        var raw = await dialer.Transports.Require(listener.Address).Dial(listener.Address, default);
        var secured = await upgrader.Outbound(raw.Stream, listener.Id, default);
        await Until(() => listener.Transport.StateOf(id) == ConnectionState.Connected);
        return (secured.Stream, listener.Transport.Connections.Single(connection => connection.Peer == id));
    }
}

using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Multistream;
using Vivim.Transport.Noise;

namespace Vivim.Tests.Transport.Libp2p;

/// <summary>What <see cref="ITransport"/> promises of dials, states, streams and events.</summary>
public sealed class TransportPromiseTests : LoopbackTests
{
    [Fact]
    public async Task An_impostor_at_the_address_of_a_peer_is_refused_and_never_learns_who_dialled()
    {
        var (node, wanted, impostor) = (NewPeer(), NewPeer(), NewPeer());
        var failure = await Assert.ThrowsAsync<DialException>(() => node.Transport.Connect(wanted.Id, [impostor.Address], default));

        Assert.Equal(DialCause.OtherPeer, Assert.Single(failure.Failures).Cause);
        Assert.Contains(impostor.Id.Value, failure.Message);
        await Until(() => impostor.Transport.Totals.FailedHandshakes == 1);
        Assert.Empty(node.Transport.Connections.Concat(impostor.Transport.Connections));
    }

    [Fact]
    public async Task A_failed_dial_names_each_address_with_its_own_cause()
    {
        var (node, key) = (NewPeer(), Own(SigningKey.Generate()));
        var closed = Own(new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var (web, tls, mplex, silent) = (NewPort(), NewPort(), NewPort(), NewPort());
        (Multiaddr Address, DialCause Cause)[] expected =
        [
            (Tcp.AddressesOf(closed).Single(), DialCause.Refused), (NewPeer().Address, DialCause.OtherPeer),
            (web.Address, DialCause.Handshake),
            (tls.Address, DialCause.NoCommonSecurity), (mplex.Address, DialCause.NoCommonMuxer), (silent.Address, DialCause.Timeout),
            (Multiaddr.Parse("/ip4/127.0.0.1/udp/1/quic-v1"), DialCause.Unsupported),
        ];
        var dial = node.Transport.Connect(PeerId.Of(key.PublicKey), [.. expected.Select(one => one.Address)], default);

        await (await Accept(web.Socket)).WriteAsync(Varint.Prefixed("400 Bad Request\n"u8));
        await (await Accept(tls.Socket)).WriteAsync(MultistreamCore.Proposal("na"));
        var stream = await Accept(mplex.Socket);
        await Negotiation.Accept(stream, _ => true, default);
        await Own(new NoiseSecurity(key, ["/mplex/6.7.0"])).Respond(stream, default);
        await Accept(silent.Socket);
        Time.Advance(Roomy.HandshakeLimit);

        var failure = await Assert.ThrowsAsync<DialException>(() => dial);
        Assert.Equal(expected, failure.Failures.Select(one => (one.Address, one.Cause)));
        Assert.All(failure.Failures, one => Assert.Contains($"{one.Address}: {one.Detail}", failure.Message));
        Assert.Equal(failure.Message, node.Book.StandingOf(PeerId.Of(key.PublicKey)).LastError);
    }

    [Fact]
    public async Task Callers_share_one_dial_and_one_that_gives_up_does_not_end_it()
    {
        var (node, key, port) = (NewPeer(), Own(SigningKey.Generate()), NewPort());
        var (peer, impatient) = (PeerId.Of(key.PublicKey), Own(new CancellationTokenSource()));
        Assert.Equal(ConnectionState.Disconnected, node.Transport.StateOf(peer));
        var first = node.Transport.Connect(peer, [port.Address], impatient.Token);
        var others = Enumerable.Range(0, 10).Select(_ => node.Transport.Connect(peer, [port.Address], default)).ToList();
        await impatient.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        Assert.Equal(ConnectionState.Connecting, node.Transport.StateOf(peer));

        await Own(new Upgrader(key)).Inbound(await Accept(port.Socket), default);
        Assert.Single((await Task.WhenAll(others)).Distinct());
        Assert.Equal(ConnectionState.Connected, node.Transport.StateOf(peer));
        Assert.False(port.Socket.Poll(0, SelectMode.SelectRead));
    }

    [Fact]
    public async Task A_silent_peer_leaves_Connected_and_no_stream_is_opened_to_it()
    {
        var (node, ends) = (NewPeer(), new ConcurrentQueue<Disconnection>());
        node.Transport.OnDisconnection(end => Keep(ends, end));
        var (peer, _) = await ConnectRaw(node);

        await AdvanceUntil(Time, TimeSpan.FromSeconds(1), () => !ends.IsEmpty);
        Assert.Equal((peer, "the peer has not answered a ping for 15 s"), (ends.Single().Peer, ends.Single().Reason));
        Assert.Equal(ConnectionState.Disconnected, node.Transport.StateOf(peer));
        await Assert.ThrowsAsync<IOException>(() => node.Transport.OpenStream(peer, TestPeer.Echo, default));
    }

    [Fact]
    public async Task No_event_is_lost_before_the_first_handler_and_a_throwing_handler_hurts_no_other()
    {
        var (node, peer, events) = (NewPeer(), NewPeer(), new ConcurrentQueue<string>());
        await Visit("early");
        node.Transport.OnConnection(_ => KeepAndThrow("opened"));
        node.Transport.OnMessage(message => KeepAndThrow(message.Topic));
        node.Transport.OnDisconnection(_ => KeepAndThrow("ended"));
        await Until(() => events.Count == 3);
        Assert.Equal(["early", "ended", "opened"], events.Order());

        events.Clear();
        node.Transport.OnConnection(_ => Keep(events, "opened too"));
        node.Transport.OnMessage(message => Keep(events, $"{message.Topic} too"));
        node.Transport.OnDisconnection(_ => Keep(events, "ended too"));
        await Visit("late");
        await Until(() => events.Count == 6);
        Assert.Equal(["ended", "ended too", "late", "late too", "opened", "opened too"], events.Order());

        async Task Visit(string topic)
        {
            await peer.Connect(node);
            Assert.IsType<SendResult.Delivered>(await peer.Transport.Send(new TransportMessage(node.Id, topic, default), default));
            await peer.Transport.Disconnect(node.Id, "done");
        }

        Task KeepAndThrow(string name)
        {
            events.Enqueue(name);
            throw new InvalidOperationException("a faulty handler");
        }
    }

    [Fact]
    public async Task A_stalled_reader_holds_up_only_its_own_stream_and_its_writer_waits()
    {
        const int PieceBytes = 16 << 10, Pieces = 256;
        var (node, reader, resume) = (NewPeer(), NewPeer(), NewGate());
        reader.Transport.Handle("/slow", 1, async (stream, ended) =>
        {
            await resume.Task.WaitAsync(ended);
            await stream.ReadExactlyAsync(new byte[Pieces * PieceBytes], ended);
            await stream.WriteAsync(new byte[] { 7 }, ended);
        });
        var connection = await node.Connect(reader);
        await using var slow = await connection.OpenStream("/slow", default);
        var written = 0;
        var writing = Task.Run(async () =>
        {
            for (; written < Pieces; Interlocked.Increment(ref written)) await slow.WriteAsync(new byte[PieceBytes]);
        });

        await Until(() => Volatile.Read(ref written) * PieceBytes >= 256 << 10);
        Assert.Equal(2 << 20, (await TestPeer.EchoOver(connection, new byte[2 << 20])).Length);
        Assert.InRange(Volatile.Read(ref written) * PieceBytes, 0, (256 + 128) << 10);
        resume.SetResult();
        await writing;
        Assert.Equal(1, await slow.ReadAsync(new byte[2]));
    }

    [Fact]
    public async Task A_failing_handler_resets_its_stream_and_a_refused_protocol_is_named_and_no_stream_is_left_behind()
    {
        var (node, peer) = (NewPeer(), NewPeer());
        peer.Transport.Handle("/faulty", 1, (_, _) => throw new InvalidOperationException("a faulty handler"));
        var connection = await node.Connect(peer);
        await using (var faulty = await connection.OpenStream("/faulty", default))
            await Assert.ThrowsAsync<IOException>(() => faulty.ReadAsync(new byte[1]).AsTask());
        await using (var unknown = await connection.OpenStream("/unknown", default))
            await Assert.ThrowsAsync<ProtocolRefusedException>(() => unknown.ReadAsync(new byte[1]).AsTask());
        for (var round = 0; round < 5; round++) await Task.WhenAll(Enumerable.Range(0, 40).Select(_ => AssertEchoes(connection)));

        await Until(() => connection.Counts.Streams + peer.Transport.Connections.Single().Counts.Streams == 0);
        Assert.Empty(peer.Book.StandingOf(node.Id).Offences);
    }

    private static Task Keep<T>(ConcurrentQueue<T> events, T item)
    {
        events.Enqueue(item);
        return Task.CompletedTask;
    }
}

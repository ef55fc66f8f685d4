using Vivim.Tests.Transport.Yamux;
using Vivim.Transport.Connections;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Multistream;
using Vivim.Transport.Noise;
using Vivim.Transport.Streams;
using Vivim.Transport.Yamux;

namespace Vivim.Tests.Transport.Libp2p;

/// <summary>Attacks on a transport, below its lanes.</summary>
public sealed class HostilePeerTests : LoopbackTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public async Task Garbage_in_the_handshake_ends_only_that_connection()
    {
        var (node, garbage) = (NewPeer(), Enumerable.Repeat((byte)0xFF, 100).ToArray());
        byte[][] openings = [garbage, [.. MultistreamCore.Proposal(NoiseSecurity.ProtocolId), .. garbage]];
        foreach (var opening in openings) await (await ConnectTcp(node)).WriteAsync(opening);

        await Until(() => node.Transport.Totals.FailedHandshakes == openings.Length);
        await AssertEchoes(await NewPeer().Connect(node));
    }

    [Fact]
    public async Task Garbage_after_the_handshake_is_banned_with_the_reason()
    {
        var node = NewPeer();
        var (peer, stream) = await ConnectRaw(node);
        await stream.WriteAsync(Enumerable.Repeat((byte)9, 100).ToArray());

        await Until(() => node.Book.StandingOf(peer).LastError is not null);
        Assert.Equal("broke the protocol: a yamux frame has the version 9 and the type 9", node.Book.StandingOf(peer).Ban?.Reason);
        Assert.Empty(node.Transport.Connections);
    }

    [Fact]
    public async Task Stalled_handshakes_are_few_and_end_in_time_and_keep_nobody_out()
    {
        var node = NewPeer(Roomy with { MaxHandshakes = 4 });
        for (var i = 0; i < 20; i++) await (await ConnectTcp(node)).WriteAsync(MultistreamCore.Proposal(NoiseSecurity.ProtocolId));
        await Until(() => node.Transport.Totals.FailedHandshakes == 16);

        await AssertEchoes(await NewPeer().Connect(node));
        await AdvanceUntil(Time, Roomy.HandshakeLimit, () => node.Transport.Totals.FailedHandshakes == 20);
    }

    [Fact]
    public async Task A_flood_of_connections_from_one_address_is_cut_off_before_the_handshake()
    {
        var node = NewPeer(Roomy with { MaxPerAddress = 2 });
        for (var i = 0; i < 20; i++) Own(await Tcp.Connect(node.Address, default));
        await Until(() => node.Transport.Totals.FailedHandshakes == 12);

        var failure = await Assert.ThrowsAsync<DialException>(() => NewPeer().Connect(node));
        Assert.Contains("peers.max-per-address", failure.Message);
    }

    [Fact]
    public async Task A_peer_that_opens_10000_streams_gets_only_its_share_and_is_banned()
    {
        var node = NewPeer(Roomy with { HandshakeLimit = TimeSpan.FromHours(1) });
        var (peer, stream) = await ConnectRaw(node);
        var connection = node.Transport.Connections.Single();
        var reading = stream.CopyToAsync(Stream.Null);
        foreach (var batch in Enumerable.Range(0, 10_000).Chunk(2_500))
        {
            await stream.WriteAsync(batch.SelectMany(i => YamuxFrame.Syn((uint)(2 * i) + 1)).ToArray());
            await Until(() => connection.Counts.BytesSent >= batch[^1] * YamuxHeader.Size);
        }

        // The node's own identify stream counts too.
        Assert.InRange(connection.Counts.Streams, Roomy.MaxStreams, Roomy.MaxStreams + 1);
        await AssertEchoes(await NewPeer().Connect(node));
        await AdvanceUntil(Time, Second, () => connection.Closed.IsCompleted);
        Assert.Equal("banned: opened more than 256 streams (peers.max-streams)", await connection.Closed);
        Assert.NotNull(node.Book.StandingOf(peer).Ban);
        await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    [Fact]
    public async Task A_flood_of_identify_pushes_is_banned_even_if_each_waits_for_the_last()
    {
        var node = NewPeer();
        var connection = await NewPeer().Connect(node);
        for (var i = 0; i < 100 && !connection.Closed.IsCompleted; i++)
        {
            _ = await Record.ExceptionAsync(async () =>
            {
                await using var push = await connection.OpenStream(Identify.PushProtocolId, default);
                await push.WriteFrame([], default);
                push.CloseWrite();
                await push.CopyToAsync(Stream.Null);
            });
        }

        await Until(() => connection.Closed.IsCompleted);
        Assert.Equal($"the peer said goodbye: banned: opened more than 8 streams of {Identify.PushProtocolId}", await connection.Closed);
    }

    [Fact]
    public async Task A_banned_peer_that_ignores_the_goodbye_is_served_nothing_meanwhile()
    {
        var (node, banned, served) = (NewPeer(), NewPeer(), 0);
        node.Transport.Handle("/count", 100, (_, _) => Task.FromResult(Interlocked.Increment(ref served)));
        node.Book.Ban(banned.Id, "unwelcome");
        banned.Transport.Handle(Libp2pConnection.GoodbyeProtocol, 1, Ignore);
        var connection = await banned.Connect(node);
        for (var i = 0; i < 10; i++) await Own(await connection.OpenStream("/count", default)).Confirm(default);

        await AdvanceUntil(Time, Second, () => connection.Closed.IsCompleted);
        Assert.Equal(0, served);
    }

    [Theory]
    [InlineData(8, 100, "peers.high-water")]
    [InlineData(100, 8, "peers.max-per-address")]
    public async Task Strangers_that_fill_all_places_neither_displace_a_protected_peer_nor_keep_one_out(
        int highWater, int maxPerAddress, string setting)
    {
        var (node, early, late) = (NewPeer(Roomy with { HighWater = highWater, MaxPerAddress = maxPerAddress }), NewPeer(), NewPeer());
        node.Book.Protect(early.Id);
        node.Book.Protect(late.Id);
        var (kept, strangers) = (await early.Connect(node), new List<IConnection>());
        for (var i = 0; i < 20; i++)
        {
            strangers.Add(await NewPeer().Connect(node));
            await AssertEchoes(strangers[^1]);
            Assert.InRange(node.Transport.Connections.Count(one => one.Peer != early.Id), 1, 8);
        }

        await AssertEchoes(await late.Connect(node));
        await AssertEchoes(kept);
        Assert.Contains(setting, await strangers[0].Closed);
    }
}

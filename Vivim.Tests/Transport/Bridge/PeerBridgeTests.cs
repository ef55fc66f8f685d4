using Akka.Actor;
using Akka.Streams;
using Vivim.Actors.Peers;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;
using Vivim.Transport.Bridge;
using Vivim.Transport.Connections;
using Vivim.Transport.Streams;
using static Vivim.Tests.Transport.Bridge.BridgedPeer;

namespace Vivim.Tests.Transport.Bridge;

/// <summary>Real transports, bridges and routers, with honest and hostile peers.</summary>
public sealed class PeerBridgeTests : LoopbackTests
{
    private static readonly string SmallLane = BridgeContext.ProtocolOf("small"), LargeLane = BridgeContext.ProtocolOf("large");

    private readonly ActorSystem system = ActorSystem.Create("bridge", "akka.loggers = [], akka.stdout-loglevel = OFF");

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await system.Terminate();
    }

    [Fact]
    public async Task Messages_arrive_in_order_in_both_directions_and_a_peer_is_reported_when_it_joins_and_leaves()
    {
        var (one, other) = await Pair();
        var messages = Enumerable.Range(0, 300).Select(BitConverter.GetBytes).ToList();
        messages.ForEach(message => one.Small.Send(other.Id, message));
        other.Large.Send(PeerId.Outsiders, new byte[LargeBytes]);
        await Until(() => other.SmallReceived.Count == messages.Count && !one.LargeReceived.IsEmpty);
        Assert.Equal(messages, other.SmallReceived);
        Assert.Equal(LargeBytes, one.LargeReceived.Single().Length);

        await one.Peer.Transport.Disconnect(other.Id, "done");
        await Until(() => other.Reports.Count == 2);
        Assert.Equal([(one.Id, null), (one.Id, "the peer said goodbye: done")], other.Reports);
        Assert.Empty(other.Bridge.Peers);
    }

    [Theory]
    [InlineData(2u, "test", 0, "another version")]
    [InlineData(1u, "other", 0, "another chain")]
    [InlineData(1u, "test", 1, "another genesis")]
    public async Task A_node_of_another_network_is_refused_in_words_at_both_ends(uint version, string chain, int genesis, string words)
    {
        var (node, foreign) = (NewNode(), NewNode(new Hello(version, chain, genesis == 0 ? Hash256.Zero : Hash256.Of([1]))));
        Assert.Contains(words, await (await foreign.Peer.Connect(node.Peer)).Closed);
        await Until(() => node.Peer.Book.StandingOf(foreign.Id).LastError is not null);
        Assert.Contains(words, node.Peer.Book.StandingOf(foreign.Id).LastError);
        Assert.Empty(node.Reports.Concat(foreign.Reports));
    }

    [Fact]
    public async Task A_busy_listener_holds_back_its_sender_but_no_other_lane_and_costs_a_protected_peer_nothing()
    {
        var (sender, receiver) = await Pair();
        sender.Bridge.Protect(receiver.Id);
        var resume = NewGate();
        receiver.LargeHandled = resume.Task;
        for (var i = 0; i < 250; i++) sender.Large.Send(receiver.Id, [(byte)i, .. new byte[64 << 10]]);
        await Until(() => !receiver.LargeReceived.IsEmpty);

        for (var sent = 1; sent <= 3; sent++)
        {
            sender.Small.Send(receiver.Id, [1]);
            await Until(() => receiver.SmallReceived.Count == sent);
            sender.LaneTime.Advance(StallLimit);
        }

        Assert.InRange(receiver.Peer.Transport.Totals.BytesReceived, 0, 1 << 20);
        Assert.Single(receiver.LargeReceived);
        Assert.Empty(sender.Peer.Book.StandingOf(receiver.Id).Offences);
        resume.SetResult();
        await Until(() => receiver.LargeReceived.Count > 100);
        sender.Large.Send(receiver.Id, [255]);
        await Until(() => receiver.LargeReceived.Last() is [255]);
        // The sender's queue has held 8 MiB, and has dropped the rest.
        Assert.InRange(receiver.LargeReceived.Count, 128, 150);
        Assert.Equal(Enumerable.Range(0, 127), receiver.LargeReceived.Take(127).Select(message => (int)message[0]));
    }

    [Fact]
    public async Task A_node_drops_its_own_oversize_message_instead_of_being_penalized_for_it()
    {
        var (sender, receiver) = await Pair();
        sender.Small.Send(receiver.Id, new byte[SmallBytes + 1]);
        sender.Small.Send(receiver.Id, new byte[SmallBytes]);
        await Until(() => !receiver.SmallReceived.IsEmpty || receiver.Peer.Book.StandingOf(sender.Id).Score < 0);
        Assert.Empty(receiver.Peer.Book.StandingOf(sender.Id).Offences);
    }

    [Fact]
    public async Task A_peer_that_announces_oversize_messages_is_banned_with_the_reason()
    {
        var node = NewNode();
        var connection = await Greet(NewPeer(), node);
        for (var i = 0; i < 4; i++)
        {
            await using var lane = await connection.OpenStream(SmallLane, default);
            await lane.WriteAsync(Varint.Of(200 << 20));
            await Assert.ThrowsAsync<IOException>(() => lane.ReadAsync(new byte[1]).AsTask());
        }

        Assert.Contains($"banned: sent a malformed message on {SmallLane}: a message of 209715200 bytes", await connection.Closed);
    }

    [Fact]
    public async Task A_peer_that_floods_malformed_messages_is_banned_with_the_reason_and_honest_peers_go_on()
    {
        var (honest, node) = await Pair();
        var connection = await Greet(NewPeer(), node);
        await Own(await connection.OpenStream(SmallLane, default)).WriteAsync(new byte[10_000]);

        Assert.Equal("the peer said goodbye: banned: sent a malformed message on small: it is empty", await connection.Closed);
        honest.Small.Send(node.Id, [1]);
        await Until(() => node.SmallReceived.Count == 1 && node.Bridge.Peers.Count == 1);
    }

    [Fact]
    public async Task A_lane_without_a_hello_delivers_nothing_and_lowers_the_score()
    {
        var (node, hostile) = (NewNode(), NewPeer());
        await Own(await (await hostile.Connect(node.Peer)).OpenStream(SmallLane, default)).WriteFrame([1], default);

        await AssertPenalized(node, hostile, "opened a lane without a hello");
        Assert.Empty(node.SmallReceived);
        Assert.Empty(node.Bridge.Peers);
    }

    [Fact]
    public async Task A_stranger_that_stalls_in_a_message_loses_points_and_its_turn()
    {
        var (node, hostile) = (NewNode(), NewPeer());
        await Own(await (await Greet(hostile, node)).OpenStream(LargeLane, default)).WriteAsync(Varint.Of(LargeBytes));
        await Until(() => node.Context.Strangers.Turns.CurrentCount == 3);

        await AssertPenalized(node, hostile, "stalled in the middle of a message on the lane large");
        await Until(() => node.Context.Strangers.Turns.CurrentCount == 4);
    }

    [Theory]
    [InlineData(false, "has not read the lane large for 30 s")]
    [InlineData(true, "has not read the lane large for 120 s")]
    public async Task A_peer_that_never_reads_is_dropped_with_the_reason(bool isProtected, string reason)
    {
        var (node, hostile) = (NewNode(), NewPeer());
        node.Peer.Book.SetWanted(hostile.Id, isProtected);
        hostile.Transport.Handle(LargeLane, 2, Ignore);
        var connection = await Greet(hostile, node);
        for (var i = 0; i < 20; i++) node.Large.Send(hostile.Id, new byte[LargeBytes]);

        await AssertPenalized(node, hostile, reason);
        Assert.Equal($"the peer said goodbye: the peer {reason}", await connection.Closed);
    }

    [Fact]
    public async Task Strangers_that_hold_all_turns_stop_no_small_message_and_no_peer_that_is_protected_meanwhile()
    {
        var (validator, node) = await Pair();
        for (var i = 0; i < 4; i++)
            await Own(await (await Greet(NewPeer(), node)).OpenStream(LargeLane, default)).WriteAsync(Varint.Of(LargeBytes));
        await Until(() => node.Context.Strangers.Turns.CurrentCount == 0);

        validator.Large.Send(node.Id, new byte[LargeBytes]);
        await Until(() => node.Peer.Transport.Totals.BytesReceived > 200 << 10);
        validator.Small.Send(node.Id, [1]);
        await Until(() => !node.SmallReceived.IsEmpty);
        Assert.Empty(node.LargeReceived);

        node.Bridge.Protect(validator.Id);
        await Until(() => !node.LargeReceived.IsEmpty);
    }

    /// <summary>Says hello for a peer without a bridge.</summary>
    private static async Task<IConnection> Greet(TestPeer peer, BridgedPeer node)
    {
        var connection = await peer.Connect(node.Peer);
        await using var stream = await connection.OpenStream(BridgeContext.ProtocolOf("hello"), default);
        await stream.WriteFrame(UsualHello.ToBytes(), default);
        Assert.Equal(UsualHello.ToBytes(), await stream.ReadFrame(PeerGreeting.MaxBytes, default));
        await Until(() => node.Bridge.Peers.Contains(peer.Id));
        return connection;
    }

    private static async Task AssertPenalized(BridgedPeer node, TestPeer hostile, string reason)
    {
        await AdvanceUntil(node.LaneTime, StallLimit, () => node.Peer.Book.StandingOf(hostile.Id).Score < 0);
        var standing = node.Peer.Book.StandingOf(hostile.Id);
        Assert.Equal((reason, -(int)Penalty.Major), (standing.Offences.Single().Reason, standing.Score));
    }

    private BridgedPeer NewNode(Hello? hello = null) => new(NewPeer(), system.Materializer(), hello ?? UsualHello);

    private async Task<(BridgedPeer Dialer, BridgedPeer Listener)> Pair()
    {
        var (dialer, listener) = (NewNode(), NewNode());
        await dialer.Peer.Connect(listener.Peer);
        await Until(() => dialer.Bridge.Peers.Count + listener.Bridge.Peers.Count == 2);
        return (dialer, listener);
    }
}

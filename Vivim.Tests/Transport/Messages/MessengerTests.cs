using System.Collections.Concurrent;
using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Protocol.Encoding;
using Vivim.Transport.Connections;
using Vivim.Transport.Messages;
using Vivim.Transport.Streams;

namespace Vivim.Tests.Transport.Messages;

public sealed class MessengerTests : LoopbackTests
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(250);

    private readonly ConcurrentQueue<string> topics = new();
    private readonly Subscribers<TransportMessage> inbox = new(capacity: 1, NullLogger.Instance);

    /// <summary>The clock of a sender's retries alone.</summary>
    private readonly CountingTime retries = new();

    [Fact]
    public async Task A_message_is_queued_while_its_peer_is_away_and_arrives_in_order_when_the_peer_is_back()
    {
        var (node, peer) = (NewPeer(), NewPeer());
        var sender = new Messenger(node.Transport, inbox, retries);
        peer.Transport.OnMessage(Keep);
        Assert.IsType<SendResult.Queued>(await sender.Send(To(peer, "first"), default));
        await Until(() => retries.Timers == 1);

        await node.Connect(peer);
        var second = sender.Send(To(peer, "second"), default);
        retries.Advance(RetryPause);
        Assert.IsType<SendResult.Delivered>(await second);
        await Until(() => topics.Count == 2);
        Assert.Equal(["first", "second"], topics);
    }

    [Fact]
    public async Task A_message_fails_if_it_is_too_large_or_too_many_wait()
    {
        var (node, away) = (NewPeer(), NewPeer());
        var large = To(away, "large") with { Payload = new byte[TransportMessage.MaxPayloadBytes + 1] };
        Assert.IsType<SendResult.Failed>(await node.Transport.Send(large, default));
        Assert.Throws<MalformedException>(() => Messenger.Decode(node.Id, Messenger.Encode(large)));

        var sent = Enumerable.Range(0, 65).Select(_ => node.Transport.Send(To(away, "waits"), default)).ToList();
        Assert.Contains("at most 64", Assert.IsType<SendResult.Failed>(await sent[^1]).Reason);
        Assert.IsType<SendResult.Queued>(await sent[0]);
    }

    [Fact]
    public async Task A_broadcast_reports_each_connected_peer()
    {
        var (node, one, other) = (NewPeer(), NewPeer(), NewPeer());
        await Task.WhenAll(node.Connect(one), node.Connect(other));
        var results = await node.Transport.Broadcast("news", new byte[TransportMessage.MaxPayloadBytes], default);
        Assert.Equal(2, results.Count);
        Assert.All([one.Id, other.Id], peer => Assert.IsType<SendResult.Delivered>(results[peer]));
    }

    [Fact]
    public async Task A_message_whose_ack_is_dropped_is_sent_again_and_counts_once()
    {
        var (node, peer, arrivals) = (NewPeer(), NewPeer(), 0);
        var (sender, receiver) = (new Messenger(node.Transport, inbox, retries), new Messenger(peer.Transport, inbox, Time));
        inbox.Add(Keep);
        peer.Transport.Handle(Messenger.ProtocolId, 4, async (stream, ended) =>
        {
            var isFirst = Interlocked.Increment(ref arrivals) == 1;
            await receiver.Receive(
                isFirst ? new ScriptedStream(Varint.Prefixed(await stream.ReadFrame(100, ended)), stream.Connection) : stream, ended);
        });
        await node.Connect(peer);
        Assert.IsType<SendResult.Queued>(await sender.Send(To(peer, "first"), default));
        await Until(() => retries.Timers == 1);

        var second = sender.Send(To(peer, "second"), default);
        retries.Advance(RetryPause);
        Assert.IsType<SendResult.Delivered>(await second);
        await Until(() => topics.Contains("second"));
        Assert.Equal(["first", "second"], topics);
        Assert.Equal(3, arrivals);
    }

    [Fact]
    public async Task A_repeat_is_not_acknowledged_while_its_message_still_waits_for_room()
    {
        var (node, peer, givesUp) = (NewPeer(), NewPeer(), Own(new CancellationTokenSource()));
        var (connection, receiver) = (await node.Connect(peer), new Messenger(node.Transport, inbox, Time));
        await Receive(To(node, "fills the queue"), default);
        var message = To(node, "waits");
        var (first, repeat) = (Receive(message, givesUp.Token), Receive(message, default));
        Assert.False(repeat.IsCompleted);

        await givesUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        inbox.Add(Keep);
        await repeat;
        await Until(() => topics.Contains("waits"));

        Task Receive(TransportMessage one, CancellationToken cancellation) =>
            receiver.Receive(new ScriptedStream(Varint.Prefixed(Messenger.Encode(one)), connection), cancellation);
    }

    private static TransportMessage To(TestPeer peer, string topic) => new(peer.Id, topic, default);

    private Task Keep(TransportMessage message)
    {
        topics.Enqueue(message.Topic);
        return Task.CompletedTask;
    }
}

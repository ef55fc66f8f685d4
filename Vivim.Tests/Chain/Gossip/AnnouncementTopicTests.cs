using Vivim.Actors.Peers;
using Vivim.Chain.Gossip;
using Vivim.Protocol;
using Vivim.Protocol.Peers;

namespace Vivim.Tests.Chain.Gossip;

/// <summary>The pool admits the transactions with numbers below 100.</summary>
public sealed class AnnouncementTopicTests
{
    private readonly FakeGossip gossip = new();
    private readonly FakeTimeProvider time = new();
    private readonly AnnouncementTopic topic;

    public AnnouncementTopicTests()
    {
        topic = new AnnouncementTopic(gossip, "test", time);
        var admitted = Enumerable.Range(0, 100).Select(Entry).ToList();
        topic.Subscribe((_, entries) => Task.FromResult(entries.Intersect(admitted).ToList()));
    }

    [Fact]
    public async Task Only_admitted_transactions_go_on_and_can_be_pulled()
    {
        Assert.Equal(GossipVerdict.Accept, await gossip.Hear(Announce(1, 2, 101)));
        Assert.Equal(GossipVerdict.Ignore, await gossip.Hear(Announce(102)));
        Assert.Empty(gossip.Published);
        Assert.Equal(GossipVerdict.Ignore, await gossip.Hear(Announce(3, 103, 104)));

        Assert.Equal(Announce(3), Assert.Single(gossip.Published));
        Assert.Equal([1, 2, 3], Enumerable.Range(0, 110).Where(number => topic.WasAnnounced(Entry(number))));
    }

    [Fact]
    public async Task A_stuck_transaction_goes_round_at_most_every_five_seconds()
    {
        await gossip.Hear(Announce(1));
        topic.Publish([Entry(1)]);
        Assert.Equal(GossipVerdict.Ignore, await gossip.Hear(Announce(1)));
        Assert.Empty(gossip.Published);

        time.Advance(TimeSpan.FromSeconds(5));
        topic.Publish([Entry(1)]);
        Assert.Single(gossip.Published);
        time.Advance(TimeSpan.FromSeconds(30));
        topic.Publish([Entry(2)]);
        Assert.False(topic.WasAnnounced(Entry(1)));
    }

    [Fact]
    public async Task What_no_honest_node_publishes_is_rejected()
    {
        Assert.Equal(GossipVerdict.Reject, await gossip.Hear([0xff]));
        Assert.Equal(GossipVerdict.Reject, await gossip.Hear(Announce()));
        Assert.Equal(GossipVerdict.Reject, await gossip.Hear(new PoolMessage.Pull([Entry(1)]).ToBytes()));
        Assert.Equal(
            GossipVerdict.Reject,
            await gossip.Hear(new PoolMessage.Announce([Entry(1) with { Partition = 200 }]).ToBytes()));
    }

    private static PoolEntry Entry(int number) => new(0, Hash256.Of([(byte)number]));

    private static byte[] Announce(params int[] numbers) => new PoolMessage.Announce([.. numbers.Select(Entry)]).ToBytes();
}

using Google.Protobuf;
using Vivim.Actors.Peers;
using Vivim.Benchmarks;
using Vivim.Protocol.Peers;
using Vivim.Transport.Gossip;
using static Vivim.Transport.V1.Control.Types;
using Wire = Vivim.Transport.V1;

namespace Vivim.Tests.Transport.Gossip;

public sealed class GossipCoreTests
{
    private const string Topic = "news";

    private static readonly PeerId Author = Ids.Of(-1);

    private readonly GossipCore core = new(new Random(1).NextDouble);

    public GossipCoreTests() => core.Join(new GossipTopic(Topic));

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Twenty_lossy_nodes_each_deliver_each_message_once(int seed)
    {
        var network = new GossipNetwork(nodes: 20, loss: 0.2, seed);
        network.Run(TimeSpan.FromSeconds(5));
        for (var i = 0; i < 100; i++)
        {
            network.Publish(payloadBytes: 16);
            network.Run(TimeSpan.FromMilliseconds(200));
        }

        network.Run(TimeSpan.FromSeconds(10));
        Assert.Equal(100, network.SpreadMs.Count(spread => spread > 0));
        Assert.Equal(0, network.Missing);
        Assert.Equal(0, network.Duplicates);
    }

    [Fact]
    public void A_message_is_forwarded_only_once_it_is_accepted_and_not_to_its_senders()
    {
        var peers = AddMesh(3);
        var message = Message(1);
        Assert.True(Deliver(peers[0], message));
        Assert.False(Deliver(peers[1], message));
        Assert.Empty(core.TakeOutputs());

        core.EndValidation(message, Author, GossipVerdict.Accept);

        Assert.Equal([peers[2]], Assert.Single(Sent()).To);
        Assert.False(Deliver(peers[2], message));
        Assert.True(core.GetScore(peers[0]) > core.GetScore(peers[1]));
    }

    [Theory]
    [InlineData(GossipVerdict.Ignore, false)]
    [InlineData(GossipVerdict.Reject, true)]
    public void A_message_that_is_not_accepted_is_neither_forwarded_nor_served(GossipVerdict verdict, bool isPenalized)
    {
        var peers = AddMesh(2);
        Deliver(peers[0], Message(1));
        core.EndValidation(Message(1), Author, verdict);
        Control(peers[1], new Wire.Control { Wants = { new Want { MessageIds = { MessageId.Of(Message(1)).Bytes } } } });

        Assert.Empty(core.TakeOutputs());
        Assert.Equal(isPenalized, core.GetScore(peers[0]) < 0);
    }

    [Fact]
    public void A_sender_of_invalid_messages_is_pruned_and_ignored_also_after_it_reconnects()
    {
        var liar = AddMesh(2)[0];
        for (var i = 0; i < 2; i++)
        {
            Deliver(liar, Message(i));
            core.EndValidation(Message(i), Author, GossipVerdict.Reject);
        }

        core.Beat();
        Assert.DoesNotContain(liar, core.ListMesh(Topic));
        core.RemovePeer(liar);
        Add(0);
        Assert.False(Deliver(liar, Message(9)));
    }

    [Fact]
    public void A_forgery_does_not_hide_the_genuine_message()
    {
        var peers = AddMesh(2);
        Assert.Single(core.Receive(peers[0], new Wire.Rpc { Publish = { Message(1) } }));
        core.NoteForgery(peers[0]);

        Assert.True(Deliver(peers[1], Message(1)));
    }

    [Fact]
    public void A_message_that_finds_validation_full_can_come_again()
    {
        var peers = AddMesh(2);
        var taken = Enumerable.Range(0, 100).Count(i => Deliver(peers[0], Message(i)));

        Assert.Equal(GossipParameters.MaxValidatingPerStranger, taken);
        Assert.True(Deliver(peers[1], Message(99)));
    }

    [Fact]
    public void Strangers_that_fill_validation_do_not_hold_up_a_dialled_peer()
    {
        var strangers = Enumerable.Range(0, 40).Select(number => Add(number)).ToList();

        Assert.Equal(
            GossipParameters.MaxValidating,
            Enumerable.Range(0, 2_000).Count(i => Deliver(strangers[i % 40], Message(i))));
        Assert.True(Deliver(Add(100, isOutbound: true), Message(5_000)));
    }

    [Fact]
    public void Inbound_peers_cannot_take_the_mesh_over()
    {
        var inbound = Enumerable.Range(0, 50).Select(number => Add(number)).ToList();
        foreach (var peer in inbound) Control(peer, new Wire.Control { Grafts = { new Graft { Topic = Topic } } });
        Assert.Equal(GossipParameters.HighDegree, core.ListMesh(Topic).Count);
        PeerId[] dialled = [Add(100, isOutbound: true), Add(101, isOutbound: true)];

        core.Beat();
        core.Beat();

        Assert.Equal(GossipParameters.Degree, core.ListMesh(Topic).Count);
        Assert.Subset(core.ListMesh(Topic).ToHashSet(), dialled.ToHashSet());
    }

    [Fact]
    public void A_pruned_peer_is_left_alone_for_its_backoff_and_its_suggestions_are_passed_up_once()
    {
        var peer = AddMesh(1)[0];
        var prune = new Prune
        {
            Topic = Topic,
            BackoffSeconds = 20,
            Peers = { new PeerInfo { SignedPeerRecord = ByteString.CopyFrom(1) } },
        };
        Control(peer, new Wire.Control { Prunes = { prune, prune } });
        Assert.Single(core.TakeOutputs().OfType<GossipOutput.Suggest>());

        for (var i = 0; i < 20; i++) core.Beat();
        Assert.Empty(core.ListMesh(Topic));
        for (var i = 0; i < 3; i++) core.Beat();
        Assert.Equal([peer], core.ListMesh(Topic));
    }

    [Fact]
    public void A_flood_of_control_messages_draws_bounded_answers_and_one_blame()
    {
        var peer = AddMesh(1)[0];
        core.Publish(Message(1));
        var id = MessageId.Of(Message(1)).Bytes;
        for (var i = 0; i < 1_000; i++)
        {
            var ids = Enumerable.Range(i * 200, 200).Select(number => ByteString.CopyFrom(BitConverter.GetBytes(number)));
            Control(peer, new Wire.Control
            {
                Haves = { new Have { Topic = Topic, MessageIds = { ids } } },
                Wants = { new Want { MessageIds = { id } } },
            });
        }

        var outputs = core.TakeOutputs();
        var rpcs = outputs.OfType<GossipOutput.Send>().Select(send => send.Rpc).ToList();
        Assert.Equal(GossipParameters.MaxRetransmissions, rpcs.Sum(rpc => rpc.Publish.Count));
        Assert.Equal(GossipParameters.MaxIds, rpcs.Sum(rpc => rpc.Control?.Wants.Sum(want => want.MessageIds.Count)));
        Assert.Single(outputs.OfType<GossipOutput.Blame>());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_peer_that_advertises_what_never_comes_loses_its_place_unless_it_was_throttled(bool isThrottled)
    {
        var peer = AddMesh(1)[0];
        for (var i = 0; i < 15; i++)
        {
            Control(peer, new Wire.Control
            {
                Haves = { new Have { Topic = Topic, MessageIds = { MessageId.Of(Message(i)).Bytes } } },
            });
            if (isThrottled) core.ReleasePromises(peer);
            core.Beat();
        }

        Assert.Equal(isThrottled, core.ListMesh(Topic).Contains(peer));
    }

    [Fact]
    public void A_topic_that_needs_a_hello_has_no_plain_libp2p_nodes()
    {
        core.Leave(Topic);
        core.Join(new GossipTopic(Topic) { NeedsHello = true });
        var greeted = Add(0);
        var plain = Add(1, isGreeted: false);

        Assert.Equal([greeted], core.Publish(Message(1)));
        Assert.False(Deliver(plain, Message(2)));
    }

    private static Wire.PubsubMessage Message(long number) => new()
    {
        From = ByteString.CopyFrom(Author.ToBytes()),
        Seqno = ByteString.CopyFrom(BitConverter.GetBytes(number)),
        Topic = Topic,
    };

    private PeerId Add(int number, bool isOutbound = false, bool isGreeted = true)
    {
        var peer = Ids.Of(number);
        core.SetPeer(peer, new PeerTraits(isOutbound, isGreeted));
        core.Receive(
            peer,
            new Wire.Rpc { Subscriptions = { new Wire.Rpc.Types.Subscription { Subscribe = true, Topic = Topic } } });
        return peer;
    }

    private List<PeerId> AddMesh(int count)
    {
        var peers = Enumerable.Range(0, count).Select(number => Add(number)).ToList();
        core.Beat();
        core.TakeOutputs();
        return peers;
    }

    private bool Deliver(PeerId from, Wire.PubsubMessage message) =>
        core.Receive(from, new Wire.Rpc { Publish = { message } }).Count > 0 && core.BeginValidation(from, message);

    private void Control(PeerId from, Wire.Control control) => core.Receive(from, new Wire.Rpc { Control = control });

    private List<GossipOutput.Send> Sent() => [.. core.TakeOutputs().OfType<GossipOutput.Send>()];
}

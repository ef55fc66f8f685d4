using Akka.Actor;
using Akka.Cluster;
using Akka.TestKit.Xunit2;
using Vivim.Actors.Peers;
using Vivim.Chain.Sync;
using Vivim.Protocol.Peers;

namespace Vivim.Tests.Actors;

/// <summary>Two members of a cluster that waits for a third, so that none is up.</summary>
[Collection(ActorTests.Collection)]
[Slow]
public sealed class PeerRouterTests() : TestKit(Settings)
{
    private const string Settings = """
        akka {
          loglevel = OFF
          stdout-loglevel = OFF
          actor {
            provider = cluster
            serializers.peers = "Vivim.Actors.Peers.PeerSerializer, Vivim.Actors"
            serialization-bindings { "System.Object" = peers }
          }
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
          cluster.min-nr-of-members = 3
        }
        """;

    [Fact]
    public async Task A_node_that_asks_is_answered_before_the_other_has_heard_that_it_is_up()
    {
        var own = Cluster.Get(Sys);
        using var other = ActorSystem.Create(Sys.Name, Settings);
        var asking = Cluster.Get(other);
        var heard = new TaskCompletionSource<SyncReceived>(TaskCreationOptions.RunContinuationsAsynchronously);
        ChannelOf(other).Listen((from, message) => heard.TrySetResult(new SyncReceived(from, message)));
        own.Join(own.SelfAddress);
        asking.Join(own.SelfAddress);
        await Eventually.Async(() => Task.FromResult(own.State.Members.Count == 2));
        Assert.All(own.State.Members, member => Assert.Equal(MemberStatus.Joining, member.Status));

        var peers = ChannelOf(Sys);
        // Who is not up is told nothing unasked: the answer is the first that comes.
        peers.Send(PeerId.Everybody, new SyncMessage.GetSnapshots());
        peers.Send(new PeerId(asking.SelfAddress.ToString()), new SyncMessage.Snapshots([]));
        var received = await heard.Task.WaitAsync(TimeSpan.FromSeconds(30));
        Assert.IsType<SyncMessage.Snapshots>(received.Message);
        Assert.Equal(own.SelfAddress.ToString(), received.From.Value);
        await other.Terminate();
    }

    [Fact]
    public async Task An_outsider_is_heard_only_under_its_own_name_and_only_where_its_bytes_are_a_message()
    {
        var (router, heard) = (new PeerRouter(), new List<PeerId>());
        SyncActor.ChannelOn(router).Listen((from, _) => heard.Add(from));
        var good = new PeerEnvelope(new PeerId("outsider"), "sync", new SyncMessage.Tip(7).ToBytes());

        await router.Receive(good with { Peer = new PeerId("akka.tcp://vivim@node1:4053") });
        await router.Receive(good with { Peer = PeerId.Everybody });
        await router.Receive(good with { Channel = "unknown" });
        await router.Receive(good with { Bytes = good.Bytes[..^1] });
        await router.Receive(good);

        Assert.Equal([good.Peer], heard);
    }

    private static PeerChannel<SyncMessage> ChannelOf(ActorSystem system)
    {
        var router = new PeerRouter();
        router.ConnectMembers(system);
        return SyncActor.ChannelOn(router);
    }
}

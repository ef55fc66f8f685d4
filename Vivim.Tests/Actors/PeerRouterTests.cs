using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster;
using Akka.TestKit.Xunit;
using Vivim.Actors.Peers;
using Vivim.Chain.Sync;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;

namespace Vivim.Tests.Actors;

/// <summary>Two members of a cluster that waits for a third, so that none is up.</summary>
[Collection(ActorTests.Collection)]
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

    [Fact]
    public async Task A_penalty_reaches_the_member_that_holds_the_connection_and_no_outsider_can_send_one()
    {
        const string pair = Settings + "\nakka.cluster.min-nr-of-members = 2";
        using ActorSystem judging = ActorSystem.Create("pair", pair), holding = ActorSystem.Create("pair", pair);
        var (judge, holder, link) = (new PeerRouter(), new PeerRouter(), new PenaltyLog());
        judge.ConnectMembers(judging);
        holder.ConnectMembers(holding);
        holder.ConnectOutsiders(link);
        var cluster = Cluster.Get(judging);
        await Task.WhenAll(cluster.JoinAsync(cluster.SelfAddress), Cluster.Get(holding).JoinAsync(cluster.SelfAddress));
        await Eventually.Async(() => Task.FromResult(cluster.State.Members.Count(member => member.Status == MemberStatus.Up) == 2));

        var slander = new CanonicalWriter().Text("honest").U8((byte)Penalty.Fatal).Text("slandered").ToArray();
        await holder.Receive(new PeerEnvelope(new PeerId("liar"), "penalty", slander));
        judge.PenalizeOnAllMembers(new PeerId("liar"), Penalty.Major, "lied");

        await Eventually.Async(() => Task.FromResult(!link.Penalties.IsEmpty));
        Assert.Equal([(new PeerId("liar"), Penalty.Major, "lied")], link.Penalties);
        await Task.WhenAll(judging.Terminate(), holding.Terminate());
    }

    private static PeerChannel<SyncMessage> ChannelOf(ActorSystem system)
    {
        var router = new PeerRouter();
        router.ConnectMembers(system);
        return SyncActor.ChannelOn(router);
    }

    private sealed class PenaltyLog : IPeerLink
    {
        public ConcurrentQueue<(PeerId, Penalty, string)> Penalties { get; } = new();

        public PeerId Self => new("self");

        public IReadOnlyList<PeerId> Peers => [];

        public void Penalize(PeerId peer, Penalty penalty, string reason) => Penalties.Enqueue((peer, penalty, reason));

        public void Send(PeerEnvelope envelope) => throw new NotSupportedException();

        public void Protect(PeerId peer) => throw new NotSupportedException();

        public bool IsProtected(PeerId peer) => false;
    }
}

using Akka.Actor;
using Akka.Cluster;
using Vivim.Protocol.Peers;

namespace Vivim.Actors.Peers;

/// <summary>Carries envelopes to the other members of the cluster, by remoting.</summary>
internal sealed class MemberLink(ActorSystem system)
{
    private readonly Cluster cluster = Cluster.Get(system);

    public void Send(PeerEnvelope envelope)
    {
        var sent = envelope with { Peer = new PeerId(cluster.SelfAddress.ToString()) };
        foreach (var member in cluster.State.Members.Where(member => member.Address != cluster.SelfAddress && Gets(member, envelope.Peer)))
            system.ActorSelection(new RootActorPath(member.Address) / "user" / MemberInbox.Name).Tell(sent, ActorRefs.NoSender);
    }

    /// <summary>Replies also go to a member that is still joining: a new node may see itself as up before this node does.</summary>
    private static bool Gets(Member member, PeerId to) => member.Status switch
    {
        MemberStatus.Up or MemberStatus.Leaving => to.IsGroup || to.Value == member.Address.ToString(),
        MemberStatus.Joining or MemberStatus.WeaklyUp => to.Value == member.Address.ToString(),
        _ => false,
    };
}

/// <summary>Receives the envelopes that other members send to this node.</summary>
internal sealed class MemberInbox : ReceiveActor
{
    /// <summary>The actor's name under /user.</summary>
    public const string Name = "peers";

    public MemberInbox(Action<PeerEnvelope> deliver) => Receive(deliver);
}

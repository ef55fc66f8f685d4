using Akka.Actor;
using Akka.Cluster.Sharding;
using Vivim.Actors.Peers;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Consensus;

/// <summary>Delivers what validators say: to those of the own cluster by their shard region, to all others by the node's peers.</summary>
public sealed class ValidatorDelivery : ReceiveActor
{
    /// <summary>The shard region of <see cref="ValidatorActor"/>.</summary>
    public const string Region = "validators";

    private IActorRef? region;

    /// <param name="own">The validators that run in this cluster.</param>
    public ValidatorDelivery(IReadOnlySet<PublicKey> own, PeerChannel<AddressedMessage> peers) => Receive<AddressedMessage>(addressed =>
    {
        // Made before the region is, since validators are given this actor.
        region ??= ClusterSharding.Get(Context.System).ShardRegion(Region);
        Deliver(addressed, own, region);
        var foreign = addressed.To.Where(to => !own.Contains(to)).ToList();
        if (foreign.Count > 0) peers.Send(PeerId.Outsiders, addressed with { To = foreign });
    });

    /// <summary>The channel between the validators of different operators.</summary>
    public static PeerChannel<AddressedMessage> ChannelOn(PeerRouter router) =>
        new(router, new PeerLane("consensus", ConsensusMessage.MaxSize), static message => message.ToBytes(), AddressedMessage.FromBytes);

    /// <summary>Gives a message once to each of its recipients that runs in this cluster.</summary>
    public static void Deliver(AddressedMessage addressed, IReadOnlySet<PublicKey> own, IActorRef region)
    {
        foreach (var to in addressed.To.Where(own.Contains).Distinct())
            region.Tell(new DeliverMessage(to, addressed.From, addressed.Message), ActorRefs.NoSender);
    }
}

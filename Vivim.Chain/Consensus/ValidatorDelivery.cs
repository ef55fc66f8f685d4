using Akka.Actor;
using Akka.Cluster.Sharding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Consensus;

/// <summary>A validator has sent a message that no honest validator sends.</summary>
internal sealed record ValidatorCheated(PublicKey Validator, string How) : INoSerializationVerificationNeeded;

/// <summary>Delivers what validators say: to those of the own cluster by their shard region, to all others by the node's peers.</summary>
internal sealed class ValidatorDelivery : ReceiveActor
{
    /// <summary>The shard region of <see cref="ValidatorActor"/>.</summary>
    public const string Region = "validators";

    private IActorRef? region;

    /// <param name="own">The validators that run in this cluster.</param>
    public ValidatorDelivery(IReadOnlySet<PublicKey> own, ForeignValidators foreign)
    {
        Receive<AddressedMessage>(addressed =>
        {
            // Made before the region is, since validators are given this actor.
            region ??= ClusterSharding.Get(Context.System).ShardRegion(Region);
            Deliver(addressed, own, region);
            foreign.Send(addressed);
        });
        Receive<ValidatorCheated>(cheated => foreign.Penalize(cheated.Validator, cheated.How));
    }

    /// <summary>Gives a message once to each of its recipients that runs in this cluster.</summary>
    public static void Deliver(AddressedMessage addressed, IReadOnlySet<PublicKey> own, IActorRef region)
    {
        foreach (var to in addressed.To.Where(own.Contains).Distinct())
            region.Tell(new DeliverMessage(to, addressed.From, addressed.Message), ActorRefs.NoSender);
    }
}

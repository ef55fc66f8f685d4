using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Event;
using Vivim.Chain.Consensus;
using Vivim.Chain.Queries;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Hosting;

/// <inheritdoc/>
internal sealed class EvidenceRelay(ActorSystem system, IReadOnlyList<PublicKey> validators) : IEvidenceRelay
{
    public void Subscribe(Action<Evidence> handler) =>
        system.EventStream.Subscribe<EvidenceFound>(
            system.ActorOf(Props.Create(() => new Listener(handler)), "evidence-relay"));

    public void Offer(Evidence evidence)
    {
        var region = ClusterSharding.Get(system).ShardRegion(ValidatorDelivery.Region);
        foreach (var key in validators) region.Tell(new DeliverMessage(key, key, new ConsensusMessage.Accused(evidence)));
    }

    private sealed class Listener : ReceiveActor
    {
        public Listener(Action<Evidence> handler) => Receive<EvidenceFound>(found => handler(found.Evidence));
    }
}

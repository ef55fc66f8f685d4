using Akka.Actor;
using Akka.Configuration;

namespace Vivim.Actors.Remoting;

/// <summary>
/// Accepts no replicated data except a shard coordinator's state, because Akka.NET trusts the type name sent with a replicated value.
/// </summary>
public sealed class ShardStateSerializer(ExtendedActorSystem system, Config config) : AdmittingSerializer(system, config)
{
    private const string State = "Akka.Cluster.Sharding.ShardCoordinator+CoordinatorState, Akka.Cluster.Sharding";

    protected override bool IsAdmitted(byte[] bytes) =>
        V1.ReplicatedRegister.Parser.WithDiscardUnknownFields(true).ParseFrom(bytes).Type?.Name == State;
}

using Akka.Actor;
using Google.Protobuf;
using Vivim.Actors.Serialization;
using Vivim.Actors.Sharding;
using Vivim.Agents.Forms.V1;

namespace Vivim.Agents.Runtime;

/// <summary>Signals to the agents' actors. A lost signal only costs time, because all work is in the database.</summary>
internal sealed class AgentRegion(ActorSystem system)
{
    public const string Name = "agents";

    /// <summary>Starts an agent's actor, and tells it whether work is waiting.</summary>
    public void Wake(string agent, bool hasWork = true) =>
        ShardRegions.WhileRunning(system, Name).Tell(new WakeAgent { Name = agent, HasWork = hasWork }, ActorRefs.NoSender);
}

/// <summary>Serializes the signals to agents.</summary>
internal sealed class AgentSerializer(ExtendedActorSystem system) : ManifestSerializer(system, SerializerId.Autonomy, All)
{
    public static readonly IReadOnlyList<MessageForm> All =
        [MessageForm.Of("wake-agent/1", wake => wake.ToByteArray(), bytes => WakeAgent.Parser.ParseFrom(bytes))];
}

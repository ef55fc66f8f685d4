using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Google.Protobuf;
using Vivim.Actors;
using Vivim.Actors.Serialization;
using Vivim.Actors.Sharding;
using Vivim.Agents.Forms.V1;

namespace Vivim.Agents.Runtime;

/// <summary>Signals to the agents' actors. A lost signal only costs time, because all work is in the database.</summary>
internal sealed class AgentRegion(ActorSystem system, AgentRegistry registry)
{
    public const string Name = "agents";

    private const int Shards = 16;

    /// <summary>Precedes each extension in the id of a shard.</summary>
    private const char Needs = '+';

    /// <summary>
    /// Starts the region. An agent that needs extensions is in a shard whose id names them, such as <c>+trending</c>.
    /// So the coordinator can place it on a node that has them, although its own node may not know the agent.
    /// </summary>
    public Task Start(Func<string, Props> create)
    {
        var sharding = ClusterSharding.Get(system);
        var settings = ShardRegions.Settings(system);
        var byRoles = new HomeAllocation(Cluster.Get(system), _ => "")
        {
            NeededRoles = shard => shard.Split(Needs, StringSplitOptions.RemoveEmptyEntries).Select(NodeRoles.Extension),
        };
        var allocation = new SplitAllocation(shard => shard[0] == Needs, byRoles, sharding.DefaultShardAllocationStrategy(settings));
        return sharding.StartAsync(Name, create, settings, new ShardExtractor(), allocation, PoisonPill.Instance);
    }

    /// <summary>Starts an agent's actor, and tells it whether work is waiting.</summary>
    public void Wake(string agent, bool hasWork = true)
    {
        var wake = new WakeAgent { Name = agent, HasWork = hasWork, Extensions = { registry.Find(agent)?.Extensions ?? [] } };
        ShardRegions.WhileRunning(system, Name).Tell(wake, ActorRefs.NoSender);
    }

    private sealed class ShardExtractor : IMessageExtractor
    {
        private readonly HashCodeMessageExtractor byHash = HashCodeMessageExtractor.Create(Shards, _ => null);

        public string? EntityId(object message) => (message as WakeAgent)?.Name;

        public object EntityMessage(object message) => message;

        public string? ShardId(object message) => EntityId(message) is { } agent ? ShardId(agent, message) : null;

        public string ShardId(string entityId, object? messageHint = null) => messageHint is WakeAgent { Extensions.Count: > 0 } wake
            ? Needs + string.Join(Needs, wake.Extensions)
            : byHash.ShardId(entityId);
    }
}

/// <summary>Serializes the signals to agents.</summary>
internal sealed class AgentSerializer(ExtendedActorSystem system) : ManifestSerializer(system, SerializerId.Autonomy, All)
{
    public static readonly IReadOnlyList<MessageForm> All =
        [MessageForm.Of("wake-agent/1", wake => wake.ToByteArray(), bytes => WakeAgent.Parser.ParseFrom(bytes))];
}

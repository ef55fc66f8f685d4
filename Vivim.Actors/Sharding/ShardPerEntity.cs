using Akka.Cluster.Sharding;

namespace Vivim.Actors.Sharding;

/// <summary>
/// Gives each entity its own shard, named after the entity. Use this for a few entities whose location matters.
/// It also routes the messages common to all entities (<see cref="IEntityMessage"/>).
/// </summary>
/// <param name="entityId">Returns the target entity of a region-specific message, or null for any other message.</param>
public sealed class ShardPerEntity(Func<object, string?> entityId) : IMessageExtractor
{
    public string EntityId(object message) => (message is IEntityMessage common ? common.Entity : entityId(message))!;

    public object EntityMessage(object message) => message;

    public string ShardId(object message) => EntityId(message);

    public string ShardId(string entityId, object? messageHint = null) => entityId;
}

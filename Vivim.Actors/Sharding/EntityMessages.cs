namespace Vivim.Actors.Sharding;

/// <summary>Marks the messages that <see cref="EntitySerializer"/> serializes.</summary>
public interface IEntityForm;

/// <summary>A message that every <see cref="JournaledActor"/> understands, sent to its shard region.</summary>
public interface IEntityMessage : IEntityForm
{
    /// <summary>The entity's id in its region.</summary>
    string Entity { get; }
}

/// <summary>Requests an entity's status. The entity replies with <see cref="EntityStatus"/> once it is ready to serve.</summary>
public sealed record CheckEntity(string Entity) : IEntityMessage;

/// <summary>
/// Asks an entity to stop gracefully, as for a move to another node, and start again. The shard buffers messages meanwhile.
/// There is no reply.
/// </summary>
/// <param name="By">The requester.</param>
public sealed record RestartEntity(string Entity, string By) : IEntityMessage;

/// <summary>Makes an entity fail as if it had a fault, so that supervision takes over. There is no reply.</summary>
/// <param name="By">The requester.</param>
public sealed record CrashEntity(string Entity, string By) : IEntityMessage;

/// <summary>Answer to <see cref="CheckEntity"/>.</summary>
/// <param name="Incarnation">The unique id of this incarnation.</param>
/// <param name="Message">A human-readable description. It begins with the cause of a fault.</param>
/// <param name="Node">The name of the node that runs the entity.</param>
public sealed record EntityStatus(string Incarnation, string Message, string Node) : IEntityForm
{
    /// <summary>Whether the entity does its work.</summary>
    public EntityHealth Health { get; init; }
}

/// <summary>How well an entity that answers does its work. The numbers are on the wire.</summary>
public enum EntityHealth
{
    Healthy = 0,

    /// <summary>It does not do its work, and a restart would not help.</summary>
    Degraded = 1,

    /// <summary>It does not do its work, and a restart may help.</summary>
    Unhealthy = 2,
}

/// <summary>Why an entity does not do its work.</summary>
/// <param name="Cause">A human-readable sentence.</param>
public sealed record EntityFault(EntityHealth Health, string Cause);

/// <summary>The exception that an actor throws when it is asked to crash.</summary>
public sealed class CrashedOnPurposeException(string by) : Exception($"crashed on purpose by {by}");

/// <summary>
/// An actor on another node could not answer.
/// Only the error message is transferred, because a node never creates an exception type that another node names.
/// </summary>
public sealed class RemoteFailureException(string message) : InvalidOperationException(message);

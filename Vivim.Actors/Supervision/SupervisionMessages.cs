using Akka.Actor;

namespace Vivim.Actors.Supervision;

/// <summary>Reports an event that only the sender knows about to the supervision log. Published on the node's event stream.</summary>
/// <param name="Path">The actor or shard, without an address.</param>
/// <param name="Detail">Human-readable details, which may be empty.</param>
public sealed record SupervisionNotice(SupervisionKind Kind, string Path, FailureCause Cause, string Detail)
    : INoSerializationVerificationNeeded
{
    /// <inheritdoc cref="SupervisionEvent.IsRoutine"/>
    public bool IsRoutine { get; init; }
}

/// <summary>Announces that an event was added to the supervision log. Published on the node's event stream.</summary>
public sealed record SupervisionRecorded(SupervisionEvent Event) : INoSerializationVerificationNeeded;

/// <summary>
/// Requests up to <see cref="PageSize"/> matching events after a sequence number. The reply is <see cref="SupervisionRead"/>.
/// </summary>
/// <param name="Incarnation">
/// The node incarnation that issued the sequence number. Any other incarnation answers from its first event.
/// </param>
/// <param name="After">The last sequence number that the reader has seen.</param>
public sealed record ReadSupervision(int Incarnation, ulong After, SupervisionFilter Filter)
{
    /// <summary>The maximum number of events in a reply.</summary>
    public const int PageSize = 256;
}

/// <summary>Requests the newest matching events. The reply is <see cref="SupervisionRead"/>.</summary>
/// <param name="Count">The maximum number to return, capped at <see cref="MaxCount"/>.</param>
public sealed record ReadSupervisionTail(int Count, SupervisionFilter Filter)
{
    /// <summary>The maximum number of events per request.</summary>
    public const int MaxCount = 1_000;
}

/// <summary>Events of one node.</summary>
/// <param name="Node">The node's name, or its address if it has no name.</param>
/// <param name="Address">The node's address in Akka.NET's format.</param>
/// <param name="Incarnation">Distinguishes two runs of a node at the same address.</param>
/// <param name="Next">The sequence number after which the next read continues.</param>
/// <param name="Lost">The number of events, matching or not, that were dropped before they could be read.</param>
public sealed record SupervisionRead(
    string Node, string Address, int Incarnation, ulong Next, ulong Lost, IReadOnlyList<SupervisionEvent> Events) : INodePage
{
    /// <summary>Whether there is nothing new.</summary>
    public bool IsEmpty => Events.Count == 0 && Lost == 0;

    public bool IsFull => Events.Count == ReadSupervision.PageSize;
}

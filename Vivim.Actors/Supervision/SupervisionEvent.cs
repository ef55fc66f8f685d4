namespace Vivim.Actors.Supervision;

/// <summary>What can happen to an actor, a shard or a member. The numbers go over the wire and must never change.</summary>
public enum SupervisionKind
{
    /// <summary>An actor or a shard has started, for the first time or after a stop.</summary>
    Started = 1,

    /// <summary>An actor has failed, and its supervisor has started it again in place, with its mailbox.</summary>
    Restarted = 2,

    /// <summary>An actor or a shard has stopped. The event has a cause if a failure led to the stop.</summary>
    Stopped = 3,

    /// <summary>An actor has failed, and its supervisor has passed the failure to its own supervisor.</summary>
    Escalated = 4,

    /// <summary>An actor has failed, and its supervisor lets it continue with its state.</summary>
    Resumed = 5,

    /// <summary>A stopped entity is waiting for its keeper to wake it.</summary>
    BackedOff = 6,

    /// <summary>An idle entity has asked to be stopped until it is needed again.</summary>
    Passivated = 7,

    /// <summary>A shard has been given to another node.</summary>
    Rebalanced = 8,

    /// <summary>A member is up.</summary>
    MemberUp = 9,

    /// <summary>A member cannot be reached.</summary>
    Unreachable = 10,

    /// <summary>A member can be reached again.</summary>
    Reachable = 11,

    /// <summary>A member has been declared dead.</summary>
    Down = 12,

    /// <summary>A member is gone.</summary>
    MemberRemoved = 13,

    /// <summary>A service worker has changed its lifecycle state. The event has a cause if the worker failed.</summary>
    WorkerChanged = 14,

    /// <summary>A protected peer of another operator is connected, and its hello is accepted.</summary>
    PeerConnected = 15,

    /// <summary>The last connection to a protected peer has ended. The detail says why.</summary>
    PeerDisconnected = 16,

    /// <summary>A protected peer is banned for its score, or an operator has banned any peer. The detail says why.</summary>
    PeerBanned = 17,
}

/// <summary>
/// The type and message of the exception behind an event, each a single line of limited length. Both are empty if there was no failure.
/// </summary>
public readonly record struct FailureCause(string Type, string Message)
{
    private const int MaxType = 128;
    private const int MaxMessage = 512;

    /// <summary>No failure.</summary>
    public static readonly FailureCause None = new("", "");

    /// <summary>Whether there is a failure.</summary>
    public bool Exists => Type.Length > 0;

    /// <summary>Derives the cause from an exception, unwrapping exceptions that only wrap another.</summary>
    public static FailureCause Of(Exception? exception)
    {
        if (exception is null) return None;
        while (IsWrapper(exception) && exception.InnerException is { } inner) exception = inner;
        return new FailureCause(
            SupervisionEvent.Clip(exception.GetType().Name, MaxType), SupervisionEvent.Clip(exception.Message, MaxMessage));

        static bool IsWrapper(Exception e) =>
            e is AggregateException { InnerExceptions.Count: 1 } or System.Reflection.TargetInvocationException or TypeLoadException;
    }
}

/// <summary>One entry of a node's supervision log.</summary>
/// <param name="Sequence">The event's position in the node's log, counted from 1 without gaps. It is 0 until the event is stored.</param>
/// <param name="AtMs">Unix milliseconds, by the node's clock.</param>
/// <param name="Path">The path of the actor or shard without an address, e.g. <c>/user/ledger</c>. For a member, its address.</param>
/// <param name="Region">The type of the shard region, e.g. <c>pool</c>, or empty if there is none.</param>
/// <param name="Entity">The sharded entity, or empty if there is none.</param>
/// <param name="Detail">Human-readable details, which may be empty.</param>
public sealed record SupervisionEvent(
    ulong Sequence, SupervisionKind Kind, long AtMs, string Path, string Region, string Entity, FailureCause Cause, string Detail)
{
    private const int MaxPath = 512;
    private const int MaxDetail = 256;

    /// <summary>True for events of normal operation: an actor starts, stops or passivates, or a worker starts with its node.</summary>
    public bool IsRoutine { get; init; }

    /// <summary>
    /// Creates an event that is not stored yet. Truncates strings to their limits, and reads the region and entity from the path.
    /// </summary>
    public static SupervisionEvent Of(SupervisionKind kind, long at, string path, FailureCause cause, string detail = "")
    {
        var (region, entity) = SupervisedPath.Sharded(path);
        return new SupervisionEvent(
            0, kind, at, Clip(path, MaxPath), Clip(region, MaxPath), Clip(entity, MaxPath), cause, Clip(detail, MaxDetail));
    }

    /// <summary>Puts text on one line and truncates it to the limit, marking a cut with an ellipsis.</summary>
    internal static string Clip(string text, int bound)
    {
        var line = text.ReplaceLineEndings(" ");
        return line.Length <= bound ? line : line[..(bound - 1)] + "…";
    }
}

using Vivim.Protocol;

namespace Vivim.Actors.Supervision;

/// <summary>Selects supervision events. An empty filter matches every event.</summary>
/// <param name="Kinds">The kinds to match. Empty matches all kinds.</param>
/// <param name="PathPrefix">The required prefix of the path. Empty matches any path.</param>
[Deterministic]
public sealed record SupervisionFilter(IReadOnlyList<SupervisionKind> Kinds, string PathPrefix)
{
    /// <summary>Matches every event.</summary>
    public static readonly SupervisionFilter All = new([], "");

    /// <summary>Matches the events that an operator should see.</summary>
    public static readonly SupervisionFilter News = new([], "") { SkipsRoutine = true };

    /// <summary>Excludes events marked <see cref="SupervisionEvent.IsRoutine"/>.</summary>
    public bool SkipsRoutine { get; init; }

    public bool Wants(SupervisionEvent e) =>
        !(SkipsRoutine && e.IsRoutine)
        && (Kinds.Count == 0 || Kinds.Contains(e.Kind))
        && e.Path.StartsWith(PathPrefix, StringComparison.Ordinal);
}

/// <summary>One page of supervision events.</summary>
/// <param name="Next">The last sequence number examined. The next read continues after it.</param>
/// <param name="Lost">The number of events, matching or not, that were dropped before they could be read.</param>
public sealed record SupervisionPage(IReadOnlyList<SupervisionEvent> Events, ulong Next, ulong Lost);

/// <summary>The newest events of a node, in a <see cref="NumberedRing{T}"/>. Not safe for concurrent use.</summary>
/// <param name="capacity">The number of events to keep, at least 1.</param>
[Deterministic]
public sealed class SupervisionLog(int capacity)
{
    private readonly NumberedRing<SupervisionEvent> ring = new(capacity);

    /// <summary>The number of the newest event; 0 when there was none.</summary>
    public ulong Last => ring.Last;

    /// <summary>The number of the oldest event that is kept; one above <see cref="Last"/> when there is none.</summary>
    public ulong Oldest => ring.Oldest;

    /// <returns>The event with its number.</returns>
    public SupervisionEvent Append(SupervisionEvent e) => ring.Append(number => e with { Sequence = number });

    /// <inheritdoc cref="NumberedRing{T}.Read"/>
    public SupervisionPage Read(ulong after, int max, SupervisionFilter filter) => PageOf(ring.Read(after, max, filter.Wants));

    /// <inheritdoc cref="NumberedRing{T}.Tail"/>
    public SupervisionPage Tail(int count, SupervisionFilter filter) => PageOf(ring.Tail(count, filter.Wants));

    private static SupervisionPage PageOf(RingPage<SupervisionEvent> page) => new(page.Entries, page.Next, page.Lost);
}

using Vivim.Sync.Logs;

namespace Vivim.Sync.Compaction;

/// <summary>How much a device wants to compact.</summary>
public enum CompactionMode
{
    /// <summary>As part of an ordinary synchronisation.</summary>
    WhenDue,

    /// <summary>If anything has changed since the last checkpoint.</summary>
    Now,

    /// <summary>As <see cref="Now"/>, and without waiting for keys or changes.</summary>
    Forced,
}

/// <summary>Why a device signs no checkpoint.</summary>
public enum Obstacle
{
    /// <summary>Nothing prevents it.</summary>
    None,

    /// <summary>The device cannot open an operation that the outcome depends on.</summary>
    MissingKey,

    /// <summary>The device lacks operations that a checkpoint keeps.</summary>
    MissingOperations,

    /// <summary>The operator lacks operations that the device may not send.</summary>
    WithheldOperations,

    /// <summary>What is live does not fit the quota, or a checkpoint.</summary>
    TooMuchLive,
}

/// <summary>What came of a compaction.</summary>
public sealed record CompactionOutcome(Obstacle Obstacle)
{
    /// <summary>The operations that the checkpoint has dropped.</summary>
    public int Dropped { get; init; }

    /// <summary>Their size.</summary>
    public long DroppedBytes { get; init; }
}

/// <summary>Decides when a device compacts (docs/spec/sync.md#compacting).</summary>
public static class CompactionCore
{
    private const int MinOperations = 500;

    /// <summary>The most that a body's other fields and its signature add to a checkpoint.</summary>
    private const int EnvelopeBytes = 512;

    /// <summary>Bounds how long a deleted text stays.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromDays(7);

    /// <summary>Lists the changes since the checkpoints.</summary>
    public static List<OperationHead> ListUncovered(CheckpointSet applied, IEnumerable<OperationHead> held) =>
        [.. held.Where(head => !applied.Covers(head)).ExceptBy(applied.Operations.Select(one => one.Id), head => head.Id)];

    /// <summary>Whether the logs have doubled, which keeps the work linear, or have a change that is a week old.</summary>
    public static bool IsDue(CheckpointSet applied, IReadOnlyList<OperationHead> held, DateTimeOffset now)
    {
        var uncovered = ListUncovered(applied, held);
        if (uncovered.Count >= Math.Max(MinOperations, held.Count - uncovered.Count)) return true;
        // Otherwise an operation behind a gap, which no checkpoint covers, would be due at every synchronisation.
        var last = applied.Operations.Select(operation => operation.Body.Clock).DefaultIfEmpty().Max();
        return uncovered.Exists(head => Math.Max(head.Clock, last) <= Operation.ToClock(now - MaxAge));
    }

    /// <summary>Whether the operator will take a checkpoint, and all that it keeps.</summary>
    /// <param name="maxBytes">What the operator can hold.</param>
    public static bool Fits(CheckpointPlan plan, ulong maxBytes)
    {
        var bytes = plan.Message.CalculateSize() + EnvelopeBytes;
        return bytes <= Checkpoint.MaxBodyBytes
            && plan.Message.Logs.Count <= Checkpoint.MaxLogs
            && (ulong)(bytes + plan.Kept.Sum(head => head.Bytes)) <= maxBytes;
    }
}

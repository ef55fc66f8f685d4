using Vivim.Protocol;
using Vivim.Sync.Compaction;
using Vivim.Sync.Logs;

namespace Vivim.Devices.Replicas;

/// <summary>What a device has just learnt of its operator.</summary>
/// <param name="MaxBytes">The most that the person may store there.</param>
/// <param name="IsEqual">Whether it has the device's operations.</param>
/// <param name="HasWithheld">Whether it lacks some that the device may not send.</param>
internal sealed record OperatorStanding(ulong MaxBytes, bool IsEqual, bool HasWithheld);

/// <summary>Signs a checkpoint, or says why not (docs/spec/sync.md#compacting).</summary>
internal sealed class Compactor(DeviceLogs logs, DateTimeOffset now)
{
    private readonly CheckpointSet applied = logs.Table.ReadCheckpoints();
    private readonly List<Operation> waiting = logs.ListWaitingCheckpoints(areOpened: true);
    private readonly List<OperationHead> heads = logs.Table.ListHeads();

    /// <returns>Null if there is nothing to do.</returns>
    public CompactionOutcome? Run(CompactionMode mode, OperatorStanding standing)
    {
        if (!IsWanted(mode)) return null;
        var isForced = mode == CompactionMode.Forced;
        if (!isForced && FindObstacle(standing) is { } obstacle) return obstacle;

        var held = heads.ConvertAll(Describe);
        if (!isForced && CheckpointCore.HidesReplacements(held)) return new CompactionOutcome(Obstacle.MissingKey);
        var plan = CheckpointCore.Plan(new CheckpointSet([.. applied.Operations, .. waiting]), held, logs.NameOwnLog());
        var bytes = heads.Sum(head => head.Bytes);
        // Above a lowered quota, the operator still takes what shrinks the logs.
        var maxBytes = Math.Max(standing.MaxBytes, standing.IsEqual ? (ulong)bytes : 0);
        if (!CompactionCore.Fits(plan, maxBytes)) return new CompactionOutcome(Obstacle.TooMuchLive);

        logs.SignCheckpoint(plan.Message);
        return new CompactionOutcome(Obstacle.None)
        {
            Dropped = heads.Count - plan.Kept.Count,
            DroppedBytes = bytes - plan.Kept.Sum(head => head.Bytes),
        };
    }

    private bool IsWanted(CompactionMode mode) => waiting.Count > 0 || (mode == CompactionMode.WhenDue
        ? CompactionCore.IsDue(applied, heads, now)
        : applied.Operations.Count > 1 || CompactionCore.ListUncovered(applied, heads).Count > 0);

    private CompactionOutcome? FindObstacle(OperatorStanding standing)
    {
        if (waiting.Count > 0) return new CompactionOutcome(Obstacle.MissingOperations);
        if (logs.ListWaitingCheckpoints(areOpened: false).Exists(locked => !applied.Covers(locked.Head)))
        {
            return new CompactionOutcome(Obstacle.MissingKey);
        }

        return standing is { IsEqual: false, HasWithheld: true } ? new CompactionOutcome(Obstacle.WithheldOperations) : null;
    }

    private HeldOperation Describe(OperationHead head)
    {
        if (logs.TryOpen(head.Id) is not { Change: var change } edit) return new HeldOperation(head, Effect: null);
        var replaces = change.Replaces.Select(id => new Hash256(id.Span)).ToList();
        return new HeldOperation(head, new Effect((edit.Document, change.Name, change.Item), !change.HasValue, replaces));
    }
}

using Vivim.Extensions;
using Vivim.Protocol.Governance;

namespace Vivim.Actors.Tasks;

/// <summary>
/// An event in a worker's journal. Each event carries the complete new value, so compaction never changes the recovered state.
/// </summary>
public interface ITaskEvent : IWorkerForm;

/// <summary>A worker began a new incarnation. Tasks that earlier incarnations started no longer have an owner.</summary>
/// <param name="AtMs">Unix milliseconds.</param>
public sealed record IncarnationBegun(string Owner, ulong Incarnation, long AtMs) : ITaskEvent;

/// <summary>A worker's incarnation stopped gracefully.</summary>
public sealed record IncarnationEnded(ulong Incarnation) : ITaskEvent;

/// <summary>A task was created or changed. The event holds the task's current state.</summary>
public sealed record TaskRecorded(WorkerTask Task) : ITaskEvent;

/// <summary>A schedule was created, was changed, or skipped missed runs.</summary>
/// <param name="LastMs">No run up to this time remains to be done. Unix milliseconds.</param>
public sealed record ScheduleRecorded(Schedule Schedule, long LastMs) : ITaskEvent;

/// <summary>A schedule was removed from the worker.</summary>
public sealed record ScheduleDropped(string Name) : ITaskEvent;

/// <summary>Removes the tasks that finished before the given time.</summary>
/// <param name="BeforeMs">Unix milliseconds.</param>
public sealed record TasksForgotten(long BeforeMs) : ITaskEvent;

/// <summary>A worker was removed, added or given settings. Each order replaces the one before.</summary>
/// <param name="Settings">What replaces the operator's values.</param>
/// <param name="By">The proposal or the operator.</param>
public sealed record WorkerOrdered(bool IsRemoved, IReadOnlyList<WorkerSetting> Settings, string By) : ITaskEvent
{
    /// <summary>The worker runs as its operator has configured it.</summary>
    public static WorkerOrdered None { get; } = new(IsRemoved: false, Settings: [], By: "");
}

/// <summary>An agent's value for one of a worker's limits, or the end of its pause in Unix milliseconds.</summary>
public sealed record TunedSetting(string Name, ulong Value, string By);

/// <summary>All that agents have changed about a worker. Each event replaces the one before.</summary>
public sealed record WorkerTuned(IReadOnlyList<TunedSetting> Settings) : ITaskEvent
{
    public static WorkerTuned None { get; } = new([]);
}

/// <summary>The complete state, which makes all earlier events unnecessary.</summary>
public sealed record TaskBookSaved(TaskBookState State) : ITaskEvent;

/// <summary>A schedule and its progress.</summary>
public sealed record ScheduleState(Schedule Schedule, long LastMs);

/// <summary>The complete state that results from a worker's journal.</summary>
/// <param name="Over">The finished tasks, oldest first.</param>
public sealed record TaskBookState(
    ulong Incarnation,
    bool EndedInOrder,
    ulong Crashes,
    ulong Done,
    ulong Failed,
    IReadOnlyList<WorkerTask> Open,
    IReadOnlyList<WorkerTask> Over,
    IReadOnlyList<ScheduleState> Schedules)
{
    /// <summary>The order in force.</summary>
    public WorkerOrdered Order { get; init; } = WorkerOrdered.None;

    /// <summary>What agents have changed.</summary>
    public WorkerTuned Tuning { get; init; } = WorkerTuned.None;
}

using Vivim.Extensions;

namespace Vivim.Actors.Tasks;

/// <summary>
/// The progress of a task: <c>intended -> started -> done | in doubt | failed</c>. The numbers are in journals and on the wire.
/// </summary>
public enum TaskPhase
{
    /// <summary>The task is waiting to run, now or when it is due. A task also returns to this phase before a retry.</summary>
    Intended = 1,

    /// <summary>The lease holder is running the task. The effect may or may not have taken place.</summary>
    Started = 2,

    /// <summary>The task's effect has taken place once.</summary>
    Done = 3,

    /// <summary>The effect may have taken place, and a retry could duplicate it. An operator must decide.</summary>
    InDoubt = 4,

    /// <summary>The task has used up all attempts that the retry policy allows.</summary>
    Failed = 5,
}

/// <summary>The right to carry out a task, for a time.</summary>
/// <param name="Owner">The node that holds the lease.</param>
/// <param name="Incarnation">
/// The worker's incarnation, counted in its journal. Of two incarnations, the one with the lower number can no longer write.
/// </param>
/// <param name="UntilMs">
/// The expiry in Unix milliseconds, after which another node may take over an idempotent task.
/// The same node takes over immediately, because its previous process is gone.
/// </param>
public sealed record TaskLease(string Owner, ulong Incarnation, long UntilMs);

/// <summary>A task of a worker, as of its last journalled event. Times are Unix milliseconds.</summary>
public sealed record WorkerTask
{
    /// <summary>The maximum size of an argument, in UTF-8 bytes.</summary>
    public const int MaxArgument = 16 << 10;

    /// <summary>The maximum length of an id or a job name, in characters.</summary>
    public const int MaxName = 128;

    /// <summary>An outcome is truncated to this many characters.</summary>
    public const int MaxOutcome = 2_000;

    /// <summary>Unique among a worker's tasks. Together with the worker's id, it forms the key that identifies the task's effect.</summary>
    public required string Id { get; init; }

    /// <summary>The name of the job to run.</summary>
    public required string Job { get; init; }

    /// <summary>The job's input, in a format that the job defines.</summary>
    public string Argument { get; init; } = "";

    /// <summary>Whether repeating the task with the same key has no further effect.</summary>
    public bool IsIdempotent { get; init; }

    /// <summary>The schedule that created the task, or empty if there is none.</summary>
    public string Schedule { get; init; } = "";

    /// <summary>The time of the scheduled run that this task represents.</summary>
    public long OccurrenceMs { get; init; }

    public long IntendedAtMs { get; init; }

    /// <summary>The earliest time at which the task may start.</summary>
    public long DueAtMs { get; init; }

    /// <summary>The number of attempts started so far.</summary>
    public int Attempts { get; init; }

    public TaskPhase Phase { get; init; } = TaskPhase.Intended;

    /// <summary>The lease, present while the task is started.</summary>
    public TaskLease? Lease { get; init; }

    /// <summary>The task's result, the reason why the last attempt failed, or the reason why the task is in doubt.</summary>
    public string Outcome { get; init; } = "";

    /// <summary>When the task became done or failed, or 0 until then.</summary>
    public long EndedAtMs { get; init; }

    /// <summary>Whether the task has finished.</summary>
    public bool IsOver => Phase is TaskPhase.Done or TaskPhase.Failed;

    /// <summary>The bytes that the task counts against a queue's limit.</summary>
    public long Size => 256 + System.Text.Encoding.UTF8.GetByteCount(Argument) + (2 * (Id.Length + Job.Length + Outcome.Length));
}

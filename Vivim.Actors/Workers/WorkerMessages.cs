using Akka.Actor;
using Vivim.Actors.Tasks;
using Vivim.Extensions;

namespace Vivim.Actors.Workers;

/// <summary>A message for one worker.</summary>
public interface IWorkerMessage : IWorkerForm
{
    /// <summary>The worker's id, <c>type-partition</c>.</summary>
    string Worker { get; }
}

/// <summary>The keeper sends this message to start a worker that is not running.</summary>
public sealed record WakeWorker(string Worker) : IWorkerMessage;

/// <summary>
/// Submits a task. The reply is <see cref="TaskAnswer"/>, sent once the task is durable.
/// Resubmitting a task returns its current state, as long as the worker retains the task.
/// </summary>
/// <param name="DueAtMs">The earliest start time, in Unix milliseconds.</param>
public sealed record SubmitTask(string Worker, string Id, string Job, string Argument, long DueAtMs) : IWorkerMessage;

/// <summary>Answer to <see cref="SubmitTask"/> and <see cref="ResolveTask"/>.</summary>
/// <param name="Message">The explanation, if the request was refused.</param>
/// <param name="Task">The task's current state, or null if the request was refused.</param>
public sealed record TaskAnswer(TaskRefusal Refusal, string Message, WorkerTask? Task) : IWorkerForm;

/// <summary>Requests a worker's status. The reply is <see cref="WorkerReport"/>.</summary>
public sealed record ReadWorker(string Worker) : IWorkerMessage;

/// <summary>
/// Asks a worker to finish its current work, stop, and start again. It replies immediately with <see cref="WorkerReport"/>.
/// </summary>
/// <param name="By">The requester.</param>
public sealed record RestartWorker(string Worker, string By) : IWorkerMessage;

/// <summary>
/// Removes or adds a worker, or changes its settings, after its current work.
/// The reply is <see cref="WorkerReport"/>, sent once the order is durable.
/// </summary>
public sealed record OrderWorker(string Worker, WorkerOrdered Order) : IWorkerMessage;

/// <summary>
/// Makes a worker fail as if it had a fault, so that supervision takes over.
/// The reply is the <see cref="WorkerReport"/> from before the crash.
/// </summary>
/// <param name="By">The requester.</param>
public sealed record CrashWorker(string Worker, string By) : IWorkerMessage;

/// <summary>Lists a worker's tasks, ordered by id. The reply is <see cref="TaskList"/>.</summary>
/// <param name="Phase">The phase to list, or null for all phases.</param>
/// <param name="After">Only ids after this one.</param>
public sealed record ListTasks(string Worker, TaskPhase? Phase, string After, int Limit) : IWorkerMessage
{
    public const int MaxLimit = 500;
}

/// <summary>Answer to <see cref="ListTasks"/>.</summary>
public sealed record TaskList(IReadOnlyList<WorkerTask> Tasks, bool More) : IWorkerForm;

/// <summary>An operator's decision about a task in doubt; answered by <see cref="TaskAnswer"/> when it is durable.</summary>
public sealed record ResolveTask(string Worker, string Id, TaskDecision Decision, string By) : IWorkerMessage;

/// <summary>Asks a worker to finish its current work and stop for a hand-over.</summary>
public sealed record LeaveWorker : INoSerializationVerificationNeeded;

/// <summary>
/// A worker's metrics. Task counts cover all incarnations, while times cover only those in this process.
/// </summary>
/// <param name="InDoubt">Tasks that wait for an operator now.</param>
/// <param name="Waiting">Open tasks that are not in doubt: the depth of its durable mailbox.</param>
/// <param name="Crashes">The failures that the worker has recovered from across all incarnations, including crashes of its node.</param>
/// <param name="Calls">The calls that have ended since the worker's actor started.</param>
public sealed record WorkerMetrics(
    ulong Done, ulong Failed, int InDoubt, int Waiting, TimeSpan Processing, TimeSpan Throttled, ulong Crashes,
    ulong Calls = 0);

/// <summary>A change of state; published on the node's event stream as well.</summary>
/// <param name="AtMs">Unix milliseconds.</param>
/// <param name="Cause">The reason for the change, or empty for a routine change.</param>
public sealed record WorkerChange(WorkerState From, WorkerState To, long AtMs, string Cause);

/// <summary>Published on the node's event stream at each change of state.</summary>
public sealed record WorkerStateChanged(string Worker, WorkerChange Change) : INoSerializationVerificationNeeded;

/// <summary>A worker's full status. It is also published on the node's event stream when it changes.</summary>
/// <param name="SinceMs">When the worker entered this state, in Unix milliseconds.</param>
/// <param name="Note">Why the worker is in this state, or what it is waiting for. May be empty.</param>
/// <param name="Changes">The latest state changes since the worker's actor started, oldest first.</param>
public sealed record WorkerReport(
    WorkerConfig Config,
    string Node,
    WorkerState State,
    long SinceMs,
    string Note,
    ulong Incarnation,
    HealthResult Health,
    WorkerMetrics Metrics,
    IReadOnlyList<ScheduleState> Schedules,
    IReadOnlyList<WorkerChange> Changes) : IWorkerForm
{
    /// <summary>The worker's signs, and what agents may do to it.</summary>
    public Protocol.V1.WorkerControls Controls { get; init; } = new();
}

/// <summary>Published on the node's event stream when a worker no longer runs on this node.</summary>
public sealed record WorkerGone(string Worker) : INoSerializationVerificationNeeded;

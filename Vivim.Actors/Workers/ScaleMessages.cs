using Vivim.Actors.Tasks;

namespace Vivim.Actors.Workers;

/// <summary>Asks a worker to stop if it has no open tasks. It replies with <see cref="WorkerRetired"/> only if it stops.</summary>
public sealed record RetireWorker(string Worker) : IWorkerMessage;

/// <summary>The reply to <see cref="RetireWorker"/>. The worker has no open tasks and stops until it is needed again.</summary>
public sealed record WorkerRetired(string Worker) : IWorkerForm;

/// <summary>Looks up a task. The reply is a <see cref="TaskAnswer"/>, whose task is null if the worker does not know the id.</summary>
public sealed record FindTask(string Worker, string Id) : IWorkerMessage;

/// <summary>Requests the number of workers of a type. The reply is <see cref="ScaleReport"/>.</summary>
/// <param name="Worker">The worker type.</param>
public sealed record ReadScale(string Worker) : IWorkerMessage;

/// <summary>
/// Sets how many workers of a type accept tasks. The reply is <see cref="ScaleReport"/>, sent once the change is durable or refused.
/// </summary>
/// <param name="Worker">The worker type.</param>
/// <param name="Count">The number of workers, or 0 to scale by load.</param>
/// <param name="By">The requester.</param>
public sealed record SetScale(string Worker, int Count, string By) : IWorkerMessage
{
    /// <summary>Whether the load goes on to change the number. Such a request is refused while the number is fixed.</summary>
    public bool IsSuggestion { get; init; }
}

/// <summary>Answer to <see cref="ReadScale"/> and <see cref="SetScale"/>.</summary>
/// <param name="Load">The mean load of the last sample, from 0 to 1.</param>
/// <param name="Refusal">Why the change was refused. Empty if it succeeded or no change was requested.</param>
public sealed record ScaleReport(ScaleRecorded State, int Least, int Most, double Load, string Refusal) : IWorkerForm
{
    /// <summary>Returns the ids of the workers that accept tasks, then the ids of the draining workers.</summary>
    public IEnumerable<string> Workers(string type) =>
        Enumerable.Range(0, State.Count).Concat(State.Draining).Select(partition => new WorkerId(type, partition).ToString());
}

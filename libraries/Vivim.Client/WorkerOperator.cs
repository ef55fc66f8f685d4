using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>
/// Administers a cluster's workers through one of its nodes, using an operator's key. <see cref="ClusterOperator"/> describes the tokens
/// and their errors. Safe for concurrent use. Does not own the key.
/// </summary>
public sealed class WorkerOperator
{
    private readonly TokenCalls calls;
    private readonly V1.Workers.WorkersClient workers;

    internal WorkerOperator(TokenCalls calls, V1.Workers.WorkersClient workers)
    {
        this.calls = calls;
        this.workers = workers;
    }

    /// <summary>Lists all workers with their status.</summary>
    public Task<V1.ListWorkersResponse> ListAsync(CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => workers.ListAsync(new V1.ListWorkersRequest(), o), cancellationToken);

    /// <summary>Gets the details of one worker.</summary>
    /// <exception cref="VivimException">WORKER_UNKNOWN, WORKER_AWAY.</exception>
    public Task<V1.ShowWorkerResponse> ShowAsync(string worker, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => workers.ShowAsync(new V1.ShowWorkerRequest { WorkerId = worker }, o), cancellationToken);

    /// <summary>Asks a worker to finish its current work and then restart. Does not wait for the restart.</summary>
    /// <exception cref="VivimException">WORKER_UNKNOWN, WORKER_AWAY.</exception>
    public Task<V1.RestartWorkerResponse> RestartAsync(string worker, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => workers.RestartAsync(new V1.RestartWorkerRequest { WorkerId = worker }, o), cancellationToken);

    /// <summary>Restarts a worker with the operator's settings, even if a proposal has changed or removed it.</summary>
    public Task<V1.RestartWorkerResponse> ResetAsync(string worker, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => workers.RestartAsync(new V1.RestartWorkerRequest { WorkerId = worker, Reset = true }, o), cancellationToken);

    /// <summary>Crashes a worker on purpose, to test the recovery.</summary>
    /// <exception cref="VivimException">WORKER_UNKNOWN, WORKER_AWAY.</exception>
    public Task<V1.CrashWorkerResponse> CrashAsync(string worker, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => workers.CrashAsync(new V1.CrashWorkerRequest { WorkerId = worker }, o), cancellationToken);

    /// <summary>Sets a fixed number of workers of a type that accept tasks.</summary>
    /// <param name="count">The number of workers, or 0 to scale with the load.</param>
    /// <exception cref="VivimException">WORKERS_NOT_SCALABLE, INVALID_ARGUMENT, WORKER_AWAY.</exception>
    public Task<V1.ScaleWorkersResponse> ScaleAsync(string type, uint count, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => workers.ScaleAsync(new V1.ScaleWorkersRequest { Type = type, Count = count }, o), cancellationToken);

    /// <summary>Checks whether a worker responds on the workers' bus.</summary>
    /// <exception cref="VivimException">WORKER_UNKNOWN, WORKER_AWAY, WORKER_BUSY.</exception>
    public Task<V1.PingWorkerResponse> PingAsync(string worker, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => workers.PingAsync(new V1.PingWorkerRequest { WorkerId = worker }, o), cancellationToken);

    /// <summary>A page of a worker's tasks, in the order of their ids.</summary>
    /// <param name="phase">Selects tasks in this phase. Unspecified selects all.</param>
    /// <param name="pageToken">The token from the previous page, or empty for the first page.</param>
    /// <param name="size">The number of tasks per page: at most 500, or 0 for the node's default.</param>
    /// <exception cref="VivimException">WORKER_UNKNOWN, WORKER_AWAY.</exception>
    public Task<V1.ListTasksResponse> ListTasksAsync(
        string worker,
        V1.TaskPhase phase = V1.TaskPhase.Unspecified,
        string pageToken = "",
        uint size = 0,
        CancellationToken cancellationToken = default) =>
        calls.CallAsync(
            o => workers.ListTasksAsync(
                new V1.ListTasksRequest { WorkerId = worker, Phase = phase, PageToken = pageToken, PageSize = size }, o),
            cancellationToken);

    /// <summary>Submits a task to a worker. Submitting the task again returns its progress.</summary>
    /// <param name="task">The task id. The caller chooses it, and it must be unique among the worker's tasks.</param>
    /// <exception cref="VivimException">WORKER_UNKNOWN, WORKER_AWAY, WORKER_BUSY, TASK_ID_TAKEN, INVALID_ARGUMENT.</exception>
    public Task<V1.SubmitTaskResponse> SubmitTaskAsync(
        string worker, string task, string job, string argument = "", CancellationToken cancellationToken = default) =>
        calls.CallAsync(
            o => workers.SubmitTaskAsync(new V1.SubmitTaskRequest { WorkerId = worker, TaskId = task, Job = job, Argument = argument }, o),
            cancellationToken);

    /// <summary>Resolves a task that is in doubt, or retries a failed task.</summary>
    /// <exception cref="VivimException">WORKER_UNKNOWN, WORKER_AWAY, TASK_UNKNOWN, TASK_NOT_IN_DOUBT.</exception>
    public Task<V1.ResolveTaskResponse> ResolveTaskAsync(
        string worker, string task, V1.TaskDecision decision, CancellationToken cancellationToken = default) =>
        calls.CallAsync(
            o => workers.ResolveTaskAsync(new V1.ResolveTaskRequest { WorkerId = worker, TaskId = task, Decision = decision }, o),
            cancellationToken);
}

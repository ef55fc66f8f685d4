namespace Vivim.Extensions;

/// <summary>One attempt at a task.</summary>
/// <param name="Key">Identifies the task's effect, and stays the same across attempts.</param>
/// <param name="Incarnation">
/// Increases with each incarnation of the worker. A system that uses it as a fencing token rejects lower numbers.
/// </param>
/// <param name="Number">The attempt's number, counted from 1.</param>
public sealed record TaskAttempt(string Key, ulong Incarnation, int Number, string Job, string Argument);

/// <summary>Work that lasts only while one of the node's own services waits for it.</summary>
internal sealed record WorkerCall(string Job, ReadOnlyMemory<byte> Request);

/// <summary>A job throws this if it failed before having any effect. The task is retried even if the job is not idempotent.</summary>
public sealed class NothingDoneException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>
/// The logic of a worker, which the node runs in a supervised, sharded actor. An instance serves one incarnation: initialize, start, work, stop.
/// Calls are sequential unless stated otherwise.
/// <see cref="CheckHealth"/> can overlap other calls, and <see cref="Receive"/> can overlap tasks.
/// After a failure, <see cref="Stop"/> may be called while a job is still running. No call runs on an actor's thread.
/// </summary>
public abstract class ServiceWorker
{
    /// <summary>The type of a message that every worker answers, with the same payload.</summary>
    public const string Ping = "ping";

    /// <summary>The jobs that the worker can run.</summary>
    public virtual IReadOnlyList<Job> Jobs => [];

    /// <summary>What agents may change about the worker.</summary>
    public virtual Management Management => Management.Essential;

    /// <summary>The schedules of the worker's recurring jobs.</summary>
    public virtual IReadOnlyList<Schedule> Schedules => [];

    /// <summary>
    /// The node that runs the component that the worker looks after. Empty if that node is unknown, and null for the worker's own node.
    /// Reads may overlap other calls.
    /// </summary>
    public virtual string? Node => null;

    /// <summary>
    /// The background work, which runs while the worker does, and overlaps all other calls. While the journal is away, a
    /// host-bound worker's loops run on an instance that gets no other call.
    /// </summary>
    public virtual IReadOnlyList<Loop> Loops => [];

    /// <summary>Acquires the worker's resources. If this method throws, the worker fails and is restarted.</summary>
    public virtual Task Initialize(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Runs just before the loops start. If this method throws, the worker fails and is restarted.</summary>
    public virtual Task Start(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Releases all resources. Also called after a failure at any earlier point.</summary>
    public virtual Task Stop(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>
    /// Runs a task. The token is cancelled when the task times out or the incarnation ends, and the method should then return promptly.
    /// Otherwise the attempt is abandoned, and a retry of an idempotent task may run concurrently with it.
    /// </summary>
    /// <returns>A human-readable outcome.</returns>
    /// <exception cref="NothingDoneException">
    /// The task failed without any effect. After any other exception, the effect may have taken place.
    /// </exception>
    public virtual Task<string> Execute(TaskAttempt attempt, CancellationToken cancellationToken) =>
        throw new NothingDoneException("it takes no tasks");

    /// <summary>
    /// Runs a call, and returns its answer. Calls overlap each other and everything else, within the worker's limits.
    /// </summary>
    /// <param name="emit">Streams output to the caller. Nothing slows it down, so the job must bound its output.</param>
    internal virtual Task<ReadOnlyMemory<byte>> Serve(
        WorkerCall request, Action<ReadOnlyMemory<byte>> emit, CancellationToken cancellationToken) =>
        throw new NotSupportedException("it takes no calls");

    /// <summary>
    /// Handles a bus message while the worker is running, and returns the answer if the message is a request.
    /// Messages are handled one at a time by priority, concurrently with tasks.
    /// </summary>
    /// <exception cref="NotSupportedException">The worker does not handle this message type.</exception>
    public virtual Task<ReadOnlyMemory<byte>> Receive(WorkerMessage message, CancellationToken cancellationToken) => message.Type == Ping
        ? Task.FromResult(message.Payload)
        : throw new NotSupportedException($"it knows no messages of type {message.Type}");

    /// <summary>Checks the worker's health by exercising its real dependencies. A failing loop shows without it.</summary>
    public virtual Task<HealthResult> CheckHealth(CancellationToken cancellationToken) =>
        Task.FromResult(new HealthResult(HealthStatus.Healthy, "running"));

    /// <summary>
    /// Restarts the components that the worker looks after, when an operator restarts the worker.
    /// It is called once and awaited, between the previous instance's <see cref="Stop"/> and this instance's <see cref="Initialize"/>.
    /// If it throws, the worker fails and is restarted without this call. Does nothing by default.
    /// </summary>
    /// <param name="by">The requester.</param>
    public virtual Task Renew(string by, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>
    /// Crashes the components that the worker looks after, when an operator crashes the worker.
    /// It is called once, may overlap other calls, and is not awaited. Does nothing by default.
    /// </summary>
    /// <param name="by">The requester.</param>
    public virtual Task Crash(string by, CancellationToken cancellationToken) => Task.CompletedTask;
}

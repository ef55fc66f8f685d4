using Google.Protobuf;

namespace Vivim.Agents.Ai.Workers;

/// <summary>The four types of AI workers.</summary>
public enum AiWorkerType
{
    Assistant,
    ContextPrep,
    Memory,
    ToolExec,
}

/// <summary>
/// A job that runs while its caller waits. Its request and its answer stay in memory, so it may carry private text.
/// </summary>
public interface ILiveJob<in TRequest, TAnswer>
{
    /// <summary>Runs the job on a worker anywhere in the cluster.</summary>
    /// <param name="onText">Gets the text that the job streams.</param>
    /// <param name="cancellation">Passed on to the job. If that still answers, the answer is returned.</param>
    /// <exception cref="Protocol.Errors.CallRefusedException">
    /// The job's own refusal, WORKER_AWAY if it has not begun, or NOT_ANSWERED if its worker has ended.
    /// </exception>
    Task<TAnswer> Run(TRequest request, Func<string, Task>? onText, CancellationToken cancellation);
}

/// <summary>Lets a part run its jobs on the AI workers, under their supervision and as their load. Thread-safe.</summary>
public interface IAiWorkers
{
    /// <summary>Defines a job. Every node must do so while it starts.</summary>
    /// <param name="serve">Runs on the worker. It takes the request and a sink for streamed text.</param>
    ILiveJob<TRequest, TAnswer> Define<TRequest, TAnswer>(
        AiWorkerType type, string name, Func<TRequest, Func<string, Task>, CancellationToken, Task<TAnswer>> serve)
        where TRequest : IMessage<TRequest>, new()
        where TAnswer : IMessage<TAnswer>, new();
}

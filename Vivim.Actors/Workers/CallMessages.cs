using Akka.Event;
using Vivim.Actors.Tasks;
using Vivim.Extensions;

namespace Vivim.Actors.Workers;

/// <summary>
/// Looks for a worker that can take a call. The reply is a <see cref="CallUpdate"/>. A region may lose or delay a message,
/// so only this one travels through it, as often as needed, and the call itself goes straight to the worker.
/// </summary>
/// <param name="Worker">A worker's id, or a scalable type.</param>
public sealed record OfferCall(string Worker) : IWorkerMessage;

/// <summary>
/// Asks a worker for work that lasts only while its sender waits. Unlike a task, a call is never journalled or repeated,
/// and runs beside others. The replies are <see cref="CallUpdate"/>s.
/// </summary>
public sealed record CallWorker(string Worker, string Job, ReadOnlyMemory<byte> Request) : IWorkerMessage;

/// <summary>Cancels the sender's call. The job may still answer with what it has done so far.</summary>
public sealed record CancelCall(string Worker) : IWorkerMessage;

/// <summary>How far a call has come. The numbers are on the wire.</summary>
public enum CallStage
{
    /// <summary>The job has not begun, so another worker may take it.</summary>
    Refused = 0,

    /// <summary>The sender has room for a call.</summary>
    Ready = 1,

    /// <summary>The sender has none.</summary>
    NotReady = 2,

    /// <summary>The payload is a piece of the job's output.</summary>
    Output = 3,

    /// <summary>The payload is the job's answer.</summary>
    Done = 4,

    /// <summary>The job has thrown.</summary>
    Failed = 5,

    /// <summary>The worker has ended before the job.</summary>
    Abandoned = 6,
}

/// <summary>A reply to <see cref="OfferCall"/> or <see cref="CallWorker"/>.</summary>
/// <param name="Message">Why the call has no answer.</param>
public sealed record CallUpdate(CallStage Stage, ReadOnlyMemory<byte> Payload = default, string Message = "")
    : IWorkerForm, IDeadLetterSuppression;

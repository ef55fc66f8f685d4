using System.Text;
using Vivim.Actors.Messaging;
using Vivim.Extensions;

namespace Vivim.Agents.Ai.Workers;

/// <summary>
/// Tells the callers on all nodes that a job has finished, over one bus subscription per node.
/// A signal may be lost, so it carries only the job's id, and no caller relies on it. Thread-safe.
/// </summary>
internal sealed class JobSignals : IDisposable
{
    private const string Topic = "ai-job-finished";

    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(5);

    private readonly Lock gate = new();

    /// <summary>By job id. Callers that use the same idempotency key wait for the same job.</summary>
    private readonly Dictionary<string, HashSet<TaskCompletionSource>> listeners = [];

    private readonly WorkerBus bus;
    private readonly TimeProvider clock;
    private readonly IDisposable subscription;

    public JobSignals(WorkerBus bus, TimeProvider clock)
    {
        this.bus = bus;
        this.clock = clock;
        subscription = bus.Subscribe(Topic, Receive);
    }

    /// <summary>Signals that a job's outcome is stored.</summary>
    public void Publish(string jobId) => bus.Publish(Topic, new WorkerMessage(
        Id: $"{Guid.NewGuid():n}",
        From: "ai-workers",
        To: WorkerMessage.Everyone,
        Type: Topic,
        Encoding.UTF8.GetBytes(jobId),
        MessagePriority.Normal,
        TimeToLive,
        CorrelationId: null,
        clock.GetUtcNow()));

    /// <summary>Listens for a job's next signal, until the result is disposed.</summary>
    public Listener Listen(string jobId)
    {
        var signal = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (gate)
        {
            listeners.TryAdd(jobId, []);
            listeners[jobId].Add(signal);
        }

        return new Listener(signal.Task, () => Remove(jobId, signal));
    }

    public void Dispose() => subscription.Dispose();

    private void Remove(string jobId, TaskCompletionSource signal)
    {
        lock (gate)
        {
            if (!listeners.TryGetValue(jobId, out var waiting)) return;
            waiting.Remove(signal);
            if (waiting.Count == 0) listeners.Remove(jobId);
        }
    }

    private Task<ReadOnlyMemory<byte>> Receive(WorkerMessage message, CancellationToken cancellation)
    {
        lock (gate)
        {
            listeners.Remove(Encoding.UTF8.GetString(message.Payload.Span), out var waiting);
            foreach (var signal in waiting ?? []) signal.SetResult();
        }

        return Task.FromResult(ReadOnlyMemory<byte>.Empty);
    }

    /// <summary>One caller's wait for a signal.</summary>
    internal sealed class Listener(Task signalled, Action remove) : IDisposable
    {
        /// <summary>Completes when the signal arrives.</summary>
        public Task Signalled => signalled;

        public void Dispose() => remove();
    }
}

using Vivim.Protocol.Errors;

namespace Vivim.Actors.Dispatch;

/// <summary>
/// Runs blocking work in order of arrival. A sync on the shared thread pool would stall the actors, and so the chain.
/// Each call and each worker waits for its own work, so the gateway's limit on calls bounds the queue.
/// </summary>
public sealed class BlockingThreads : IDisposable
{
    private readonly Queue<Action> queue = new();
    private readonly List<Thread> threads;
    private bool isDisposed;

    public BlockingThreads(string name, int count)
    {
        threads = [.. Enumerable.Range(0, count).Select(_ => new Thread(Work) { Name = name, IsBackground = true })];
        threads.ForEach(thread => thread.Start());
    }

    /// <summary>Cancellation skips work that has not begun. The task never ends while its work runs, so buffers stay safe.</summary>
    /// <exception cref="CallRefusedException">NOT_READY: the node has stopped.</exception>
    public Task<T> Run<T>(Func<T> work, CancellationToken cancellation)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (queue)
        {
            if (isDisposed) throw ErrorReason.NotReady.Because();
            queue.Enqueue(Complete);
            Monitor.Pulse(queue);
        }

        return done.Task;

        void Complete()
        {
            try
            {
                if (cancellation.IsCancellationRequested) done.SetCanceled(cancellation);
                else done.SetResult(work());
            }
            catch (Exception e)
            {
                done.SetException(e);
            }
        }
    }

    /// <inheritdoc cref="Run{T}"/>
    public Task Run(Action work, CancellationToken cancellation) => Run(
        () =>
        {
            work();
            return true;
        },
        cancellation);

    /// <summary>Waits for the queued work, so that the stores can be closed afterwards.</summary>
    public void Dispose()
    {
        lock (queue)
        {
            isDisposed = true;
            Monitor.PulseAll(queue);
        }

        threads.ForEach(thread => thread.Join());
    }

    private void Work()
    {
        while (TakeNext() is { } work) work();
    }

    /// <summary>
    /// A BlockingCollection would spin before it sleeps, and take a processor from those who make the next work.
    /// </summary>
    private Action? TakeNext()
    {
        lock (queue)
        {
            while (queue.Count == 0 && !isDisposed) Monitor.Wait(queue);
            return queue.TryDequeue(out var work) ? work : null;
        }
    }
}

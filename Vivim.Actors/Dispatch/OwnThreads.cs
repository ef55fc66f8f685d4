using Akka.Configuration;
using Akka.Dispatch;

namespace Vivim.Actors.Dispatch;

/// <summary>
/// The executor of a dispatcher whose actors may block. It runs them on as many threads as the dispatcher's <c>threads</c> says.
/// An idle thread sleeps at once. Akka's pinned and fork-join threads first spin, which took 6 % of a busy cluster's processor time.
/// </summary>
public sealed class OwnThreads(Config config, IDispatcherPrerequisites prerequisites) : ExecutorServiceConfigurator(config, prerequisites)
{
    /// <summary>The value for a dispatcher's <c>executor</c>.</summary>
    public const string Name = "Vivim.Actors.Dispatch.OwnThreads, Vivim.Actors";

    /// <inheritdoc/>
    public override ExecutorService Produce(string id) => new Executor(id, Config.GetInt("threads"));

    /// <summary>Akka schedules a mailbox only once at a time, so the number of actors bounds the queue.</summary>
    private sealed class Executor : ExecutorService
    {
        private readonly Queue<IRunnable> queue = new();
        private bool isShutDown;

        public Executor(string id, int threads)
            : base(id)
        {
            for (var i = 0; i < threads; i++) new Thread(Work) { Name = id, IsBackground = true }.UnsafeStart();
        }

        public override void Execute(IRunnable run)
        {
            lock (queue)
            {
                // The dispatcher then tries again, with a new executor.
                if (isShutDown) throw new RejectedExecutionException($"{Id} is shut down");
                queue.Enqueue(run);
                Monitor.Pulse(queue);
            }
        }

        public override void Shutdown()
        {
            lock (queue)
            {
                isShutDown = true;
                Monitor.PulseAll(queue);
            }
        }

        /// <summary>A mailbox handles its actor's exceptions. Any other one ends the process, since a mailbox would stay stuck.</summary>
        private void Work()
        {
            while (Next() is { } run) run.Run();
        }

        /// <returns>Null once the executor is shut down and has run everything.</returns>
        private IRunnable? Next()
        {
            lock (queue)
            {
                while (queue.Count == 0 && !isShutDown) Monitor.Wait(queue);
                return queue.TryDequeue(out var run) ? run : null;
            }
        }
    }
}

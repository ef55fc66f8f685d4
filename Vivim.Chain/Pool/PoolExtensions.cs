using Akka.Actor;

namespace Vivim.Chain.Pool;

/// <summary>Typed questions to the pool's shard region, wherever in the cluster its partitions are.</summary>
public static class PoolExtensions
{
    /// <summary>
    /// The time before a retry. A request to a node that just died, or to a moving partition, is lost. The retry reaches the partition's
    /// new location.
    /// </summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan CountLimit = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Asks a partition, and again where it does not answer: every message to the pool may come twice. The first answer counts, also a
    /// late one to an earlier question.
    /// </summary>
    /// <param name="patience">The time between two questions; 3 s by default, which a busy partition may need.</param>
    /// <exception cref="AskTimeoutException">It has not answered within the limit.</exception>
    public static async Task<T> AskPool<T>(
        this IActorRef pool, IPoolMessage message, TimeSpan limit, CancellationToken cancellation, TimeSpan? patience = null)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var questions = new List<Task<T>>();
        while (true)
        {
            // The first question's timeout ends them all.
            questions.Add(pool.Ask<T>(message, limit, over.Token));
            await Task.WhenAny([.. questions, Task.Delay(patience ?? Patience, over.Token)]);
            cancellation.ThrowIfCancellationRequested();
            if (questions.Find(question => question.IsCompleted) is not { } first) continue;
            await over.CancelAsync();
            return await first;
        }
    }

    /// <summary>What one kind of message gets from every partition; those that do not answer in a second are left out.</summary>
    public static async Task<IReadOnlyList<T>> AskAnswering<T>(
        this IActorRef pool, Func<int, IPoolMessage> message, CancellationToken cancellation)
        where T : class
    {
        var answers = await Task.WhenAll(Enumerable.Range(0, PoolPartitions.Count).Select(partition => Ask(message(partition))));
        return [.. answers.OfType<T>()];

        async Task<T?> Ask(IPoolMessage question)
        {
            try
            {
                return await pool.Ask<T>(question, CountLimit, cancellation);
            }
            catch (AskTimeoutException)
            {
                return null;
            }
        }
    }
}

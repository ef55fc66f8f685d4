using System.Threading.RateLimiting;

namespace Vivim.Social.Content;

/// <summary>
/// Limits the work under way, for each key and in all. Work waits for its key first, so one key's backlog holds up no other.
/// Thread-safe.
/// </summary>
internal sealed class KeyedLimiter : IDisposable
{
    private readonly ConcurrencyLimiter waitingPlaces;
    private readonly PartitionedRateLimiter<string> keys;
    private readonly PartitionedRateLimiter<string> overall;
    private readonly PartitionedRateLimiter<string> both;

    /// <param name="waitingPerKey">Further work that would wait for its key gets no turn.</param>
    /// <param name="waitingInAll">Further work of any key that would wait gets no turn.</param>
    public KeyedLimiter(int perKey, int inAll, int waitingPerKey, int waitingInAll = 4_096)
    {
        waitingPlaces = CreateLimiter(waitingInAll, 0);
        keys = PartitionedRateLimiter.Create((string key) => RateLimitPartition.Get(key, _ => CreateLimiter(perKey, waitingPerKey)));
        overall = PartitionedRateLimiter.Create((string _) => RateLimitPartition.Get(0, _ => CreateLimiter(inAll, int.MaxValue)));
        // Chained outside the partitions, so that an idle key is forgotten also while the others keep the node busy.
        both = PartitionedRateLimiter.CreateChained(keys, overall);
    }

    /// <summary>Creates a limiter that gives each key one turn at a time, and refuses nobody.</summary>
    public static KeyedLimiter CreateOnePerKey() => new(perKey: 1, int.MaxValue, int.MaxValue, int.MaxValue);

    /// <summary>Takes a turn if one is free now. Disposing the turn ends it.</summary>
    public IDisposable? TryTake(string key) => both.AttemptAcquire(key) is { IsAcquired: true } turn ? turn : null;

    /// <summary>Waits for a turn. Disposing the turn ends it.</summary>
    /// <returns>Null if too much work waits already.</returns>
    public async Task<IDisposable?> Take(string key, CancellationToken cancellation)
    {
        if (TryTake(key) is { } free) return free;
        using var place = waitingPlaces.AttemptAcquire();
        if (!place.IsAcquired) return null;
        return await both.AcquireAsync(key, permitCount: 1, cancellation) is { IsAcquired: true } turn ? turn : null;
    }

    public void Dispose()
    {
        both.Dispose();
        keys.Dispose();
        waitingPlaces.Dispose();
        overall.Dispose();
    }

    private static ConcurrencyLimiter CreateLimiter(int running, int waiting) =>
        new(new ConcurrencyLimiterOptions { PermitLimit = running, QueueLimit = waiting });
}

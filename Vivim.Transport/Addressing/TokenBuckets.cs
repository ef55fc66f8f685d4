namespace Vivim.Transport.Addressing;

/// <summary>One token bucket for each key. Only buckets that are not full take memory. Thread-safe.</summary>
/// <param name="burst">The tokens of a full bucket.</param>
/// <param name="refill">The time in which a bucket gains one token.</param>
internal sealed class TokenBuckets(int burst, TimeSpan refill, TimeProvider clock)
{
    /// <summary>While this many buckets are in use, further keys get no token.</summary>
    private const int MaxKeys = 16_384;

    private static readonly TimeSpan SweepInterval = TimeSpan.FromSeconds(1);

    private readonly Lock gate = new();
    private readonly long begun = clock.GetTimestamp();
    private readonly Dictionary<string, TimeSpan> fullAt = new(StringComparer.Ordinal);
    private TimeSpan nextSweep;

    /// <returns>False if the bucket is empty.</returns>
    public bool TryTake(string key)
    {
        lock (gate)
        {
            var now = clock.GetElapsedTime(begun);
            if (now >= nextSweep) Sweep(now);
            if (!fullAt.TryGetValue(key, out var full) && fullAt.Count >= MaxKeys) return false;
            var next = (full > now ? full : now) + refill;
            if (next - now > burst * refill) return false;
            fullAt[key] = next;
            return true;
        }
    }

    /// <summary>Gives a token back.</summary>
    public void Refund(string key)
    {
        lock (gate)
        {
            if (fullAt.TryGetValue(key, out var full)) fullAt[key] = full - refill;
        }
    }

    private void Sweep(TimeSpan now)
    {
        foreach (var (key, full) in fullAt)
        {
            if (full <= now) fullAt.Remove(key);
        }

        nextSweep = now + SweepInterval;
    }
}

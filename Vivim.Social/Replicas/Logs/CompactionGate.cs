namespace Vivim.Social.Replicas.Logs;

/// <summary>
/// Lets one checkpoint in at a time, and rests after it. Applying one reads all of a person's operations on the
/// writing thread, which everybody's changes need. Thread-safe.
/// </summary>
internal sealed class CompactionGate(TimeProvider clock) : IDisposable
{
    /// <summary>So checkpoints take at most a fifth of that thread's time.</summary>
    private const int RestFactor = 4;

    /// <summary>A write that took longer has mostly waited for the database.</summary>
    private const double MaxRestSeconds = 5;

    private readonly SemaphoreSlim turn = new(1);
    private long endedAt = clock.GetTimestamp();
    private TimeSpan rest;

    public async Task<T> Run<T>(Func<Task<T>> compact, CancellationToken cancellation)
    {
        await turn.WaitAsync(cancellation);
        try
        {
            var left = rest - clock.GetElapsedTime(endedAt);
            if (left > TimeSpan.Zero) await Task.Delay(left, clock, cancellation);
            return await Measure(compact);
        }
        finally
        {
            turn.Release();
        }
    }

    public void Dispose() => turn.Dispose();

    private async Task<T> Measure<T>(Func<Task<T>> compact)
    {
        var startedAt = clock.GetTimestamp();
        try
        {
            return await compact();
        }
        finally
        {
            endedAt = clock.GetTimestamp();
            var seconds = clock.GetElapsedTime(startedAt, endedAt).TotalSeconds;
            rest = TimeSpan.FromSeconds(Math.Min(RestFactor * seconds, MaxRestSeconds));
        }
    }
}

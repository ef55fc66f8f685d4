namespace Vivim.Chain.BlockMakers;

/// <summary>
/// How long a block waits for the pool's partitions: twice as long as the slowest took for the previous block, within bounds.
/// A fixed timeout leaves out the partitions of busy nodes, whose answers then grow and come later still.
/// A partition that never answers does not raise it. Thread-safe.
/// </summary>
internal sealed class ReapTimeout(TimeSpan shortest, TimeSpan longest)
{
    private readonly Lock gate = new();
    private TimeSpan slowest;

    /// <summary>Notes how long an answer took, even one that came too late.</summary>
    public void Observe(TimeSpan elapsed)
    {
        lock (gate)
        {
            if (elapsed > slowest) slowest = elapsed;
        }
    }

    /// <summary>The timeout for the next block. It forgets the answers so far.</summary>
    public TimeSpan Next()
    {
        lock (gate)
        {
            var timeout = Math.Max(shortest.Ticks, Math.Min(2 * slowest.Ticks, longest.Ticks));
            slowest = TimeSpan.Zero;
            return TimeSpan.FromTicks(timeout);
        }
    }
}

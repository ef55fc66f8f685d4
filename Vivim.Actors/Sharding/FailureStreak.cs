namespace Vivim.Actors.Sharding;

/// <summary>Failures with no success between them. Only a streak that is both long and lasting is a fault.</summary>
/// <param name="minCount">The fewest failures that make a fault.</param>
/// <param name="memory">A streak ends after this long without a failure, since nothing then shows that the fault lasts.</param>
public sealed class FailureStreak(int minCount, TimeSpan memory)
{
    /// <summary>The least time from the first failure to the last. A failover or a burst of load is over sooner.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private TimeSpan first;
    private TimeSpan last;

    /// <summary>The failures in a row.</summary>
    public int Count { get; private set; }

    /// <summary>The cause of the last failure.</summary>
    public string Cause { get; private set; } = "";

    /// <summary>Notes a failure.</summary>
    /// <param name="now">The time on any monotonic clock.</param>
    public void Add(TimeSpan now, string cause)
    {
        if (now - last > memory) Count = 0;
        if (Count == 0) first = now;
        Count++;
        last = now;
        Cause = cause;
    }

    /// <summary>Ends the streak.</summary>
    public void Reset() => Count = 0;

    /// <summary>Whether the streak is long enough, has lasted, and is not forgotten.</summary>
    public bool IsFault(TimeSpan now) => Count >= minCount && last - first >= Patience && now - last <= memory;
}

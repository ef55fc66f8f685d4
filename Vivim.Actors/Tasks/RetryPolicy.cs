namespace Vivim.Actors.Tasks;

/// <summary>Limits attempts and sets the pauses between them. Each pause doubles up to a maximum, and random jitter shortens it.</summary>
/// <param name="Attempts">The total number of attempts, including the first, from 1 to 100.</param>
/// <param name="First">The pause after the first attempt, before jitter.</param>
/// <param name="Longest">The maximum pause.</param>
/// <param name="JitterPercent">
/// How much a pause may be shortened, from 0 to 100 percent. Jitter keeps callers that failed together from retrying together.
/// </param>
public sealed record RetryPolicy(int Attempts, TimeSpan First, TimeSpan Longest, int JitterPercent)
{
    public const int MaxAttempts = 100;

    private const int MaxDoublings = 40;

    /// <summary>The pause after this many failed attempts.</summary>
    /// <param name="failed">At least 1. There is no upper limit, so callers with unlimited attempts can use this method too.</param>
    /// <param name="chance">A random value from 0 (no jitter) to 1.</param>
    public TimeSpan DelayAfter(int failed, double chance)
    {
        var doublings = Math.Clamp(failed - 1, 0, MaxDoublings);
        var milliseconds = Math.Min(Longest.TotalMilliseconds, First.TotalMilliseconds * (1L << doublings));
        return TimeSpan.FromMilliseconds(milliseconds * (1 - (Math.Clamp(chance, 0, 1) * JitterPercent / 100)));
    }
}

using System.Security.Cryptography;

namespace Vivim.Client;

/// <summary>
/// Waits between attempts. The delay starts at 100 ms and doubles up to 5 s, and jitter shortens each delay by up to half. Gives up when
/// attempts have failed without progress for the whole time limit.
/// </summary>
public sealed class Backoff
{
    /// <summary>How long the library retries a node that does not answer.</summary>
    public static readonly TimeSpan DefaultLimit = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan First = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(5);

    private readonly TimeProvider time;
    private readonly TimeSpan limit;
    private TimeSpan next = First;
    private long? failingSince;

    /// <summary>Begins with the shortest delay.</summary>
    /// <param name="limit">How long attempts may fail, or null for <see cref="DefaultLimit"/>.</param>
    public Backoff(TimeProvider time, TimeSpan? limit = null)
    {
        this.time = time;
        this.limit = limit ?? DefaultLimit;
    }

    /// <summary>Resets the delay and the time limit after an attempt has made progress.</summary>
    public void Progress()
    {
        next = First;
        failingSince = null;
    }

    /// <summary>Waits before the next attempt, after one has failed.</summary>
    /// <param name="least">The delay that the node asked for, or null if it asked for none.</param>
    /// <returns>False, without waiting, if attempts have been failing for the whole time limit.</returns>
    public async Task<bool> TryWaitAsync(CancellationToken cancellationToken, TimeSpan? least = null)
    {
        failingSince ??= time.GetTimestamp();
        if (time.GetElapsedTime(failingSince.Value) >= limit) return false;
        var jitter = RandomNumberGenerator.GetInt32(500, 1_001) / 1_000.0;
        var wait = next * jitter;
        next = next * 2 < Longest ? next * 2 : Longest;
        if (least > wait) wait = least.Value < Longest ? least.Value : Longest;
        await Task.Delay(wait, time, cancellationToken).ConfigureAwait(false);
        return true;
    }
}

using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>
/// Actions of one sender that follow each other closely. They count their nonces on, and share one status, which saves
/// each two calls. A nonce that is too low is only refused. One that is too high would wait in the pool, so a burst ends
/// with any pause in which the chain could have been restored. Thread-safe.
/// </summary>
internal sealed class Burst(Did sender, V1.GetStatusResponse status, DateTimeOffset began)
{
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(1);

    /// <summary>Expiries count from the status, so it must not grow old.</summary>
    private static readonly TimeSpan MaxDuration = TimeSpan.FromSeconds(10);

    private long lastAnswerTicks = began.UtcTicks;
    private volatile bool hasPaused;

    public V1.GetStatusResponse Status => status;

    /// <summary>Notes that the node has acknowledged an action, or given its receipt.</summary>
    public void Continue(DateTimeOffset now)
    {
        if (!Includes(sender, now)) hasPaused = true;
        Volatile.Write(ref lastAnswerTicks, now.UtcTicks);
    }

    /// <summary>Whether an action that begins now belongs to the burst.</summary>
    public bool Includes(Did next, DateTimeOffset now) =>
        !hasPaused && next == sender && now >= began && now - began < MaxDuration
        && now.UtcTicks - Volatile.Read(ref lastAnswerTicks) < MaxPause.Ticks;
}

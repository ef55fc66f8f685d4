namespace Vivim.Gateway.Limits;

/// <summary>
/// Bounds the bytes that the node reads from an address in a second. Decoding comes before every other limit, and the costliest megabyte
/// takes tens of milliseconds. This is the generic cell rate algorithm of ITU-T I.371. Thread-safe.
/// </summary>
internal sealed class ReadingPace(TimeProvider clock)
{
    /// <summary>About 13,000 ordinary transactions. The node's own machine has four times as much.</summary>
    public const long BytesPerSecond = 4 << 20;

    /// <summary>How far an address may be ahead of its pace.</summary>
    private static readonly TimeSpan Burst = TimeSpan.FromMilliseconds(250);

    private readonly Lock gate = new();
    private readonly Dictionary<CallerAddress, TimeSpan> paidAt = [];
    private readonly long begun = clock.GetTimestamp();

    /// <summary>Charges an address with bytes that have come.</summary>
    /// <returns>How long they must wait before they are decoded; zero or less for not at all.</returns>
    public TimeSpan Charge(CallerAddress address, long bytes)
    {
        var now = clock.GetElapsedTime(begun);
        var cost = TimeSpan.FromSeconds((double)bytes / (BytesPerSecond * FairShares.Weight(address)));
        lock (gate)
        {
            var from = paidAt.TryGetValue(address, out var paid) && paid > now ? paid : now;
            paidAt[address] = from + cost;
            return from + cost - now - Burst;
        }
    }

    /// <summary>Forgets the addresses that owe nothing.</summary>
    public void Sweep()
    {
        var now = clock.GetElapsedTime(begun);
        lock (gate)
        {
            foreach (var (address, _) in paidAt.Where(entry => entry.Value <= now).ToList()) paidAt.Remove(address);
        }
    }
}

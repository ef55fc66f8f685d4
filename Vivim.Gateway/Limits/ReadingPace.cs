namespace Vivim.Gateway.Limits;

/// <summary>
/// Bounds the bytes that the node reads from an address in a second. Decoding comes before every other limit, and the costliest megabyte
/// takes tens of milliseconds. This is the generic cell rate algorithm of ITU-T I.371. Thread-safe.
/// </summary>
/// <param name="bytesPerSecond">For one address. The node's own machine has four times as much.</param>
internal sealed class ReadingPace(long bytesPerSecond, TimeProvider clock)
{
    /// <summary>What a call counts for beside its bytes, also a refused one: a request of 34 bytes is as much work.</summary>
    public const int CallBytes = 4 << 10;

    /// <summary>The least that an HTTP/2 frame counts for: a wrong frame of 10 bytes costs the server an exception.</summary>
    public const int FrameBytes = 512;

    /// <summary>The least that a streamed transaction counts for. Nearly all real ones are larger.</summary>
    public const int TransactionBytes = 256;

    /// <summary>Added to each pause: all connections of an address wake at its end, and should find something left.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(50);

    /// <summary>How far an address may be ahead of its pace.</summary>
    private static readonly TimeSpan Burst = TimeSpan.FromMilliseconds(250);

    private readonly Lock gate = new();
    private readonly Dictionary<CallerAddress, TimeSpan> paidAt = [];
    private readonly long begun = clock.GetTimestamp();

    /// <summary>Waits until an address may be read again. To wait costs nothing, so no debt outlasts a flood.</summary>
    public async ValueTask Wait(CallerAddress address, CancellationToken cancellation)
    {
        while (Debt(address) - Burst is { Ticks: > 0 } pause) await Task.Delay(pause + Rest, clock, cancellation);
    }

    /// <summary>Charges an address with bytes that are decoded now.</summary>
    public void Charge(CallerAddress address, long bytes)
    {
        var now = clock.GetElapsedTime(begun);
        var cost = TimeSpan.FromSeconds((double)bytes / (bytesPerSecond * FairShares.Weight(address)));
        var payer = address.Network;
        lock (gate) paidAt[payer] = (paidAt.TryGetValue(payer, out var paid) && paid > now ? paid : now) + cost;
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

    private TimeSpan Debt(CallerAddress address)
    {
        lock (gate) return paidAt.GetValueOrDefault(address.Network) - clock.GetElapsedTime(begun);
    }
}

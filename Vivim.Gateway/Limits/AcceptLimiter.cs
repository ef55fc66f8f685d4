using System.Threading.RateLimiting;
using Vivim.Gateway.Configuration;

namespace Vivim.Gateway.Limits;

/// <summary>
/// Bounds how fast an address connects, and how many sockets the server holds for it. Thread-safe.
/// </summary>
/// <remarks>
/// <see cref="ConnectionLimiter"/> cannot do this.
/// A socket waits in the thread pool before it gets a place there, and it outlives its place.
/// </remarks>
internal sealed class AcceptLimiter(LimitSettings settings, LimitTally tally) : IDisposable
{
    /// <summary>An address may open one connection for this many calls of its rate.</summary>
    private const int CallsPerConnection = 5;

    /// <summary>Sockets beyond the places: the server is still opening or closing them.</summary>
    private const int SpareSockets = 1_024;

    /// <summary>An address may hold a quarter of the free sockets.</summary>
    private const int Divisor = 4;

    private readonly Lock gate = new();
    private readonly FairShares sockets = new(settings.MaxConnections + SpareSockets);

    private readonly PartitionedRateLimiter<CallerAddress> rates = PartitionedRateLimiter.Create((CallerAddress address) =>
        RateLimitPartition.GetTokenBucketLimiter(address, _ => new()
        {
            TokensPerPeriod = Math.Max(1, settings.CallsPerSecond / CallsPerConnection) * (int)FairShares.Weight(address),
            ReplenishmentPeriod = TimeSpan.FromSeconds(1),
            TokenLimit = settings.MaxConnections * (int)FairShares.Weight(address),
        }));

    /// <summary>Charges an address with a new socket.</summary>
    /// <returns>False if the socket must be closed at once.</returns>
    public bool TryAccept(CallerAddress address)
    {
        // A proxy may connect for each call, so one caller could use up its rate.
        using var lease = address.IsProxy ? null : rates.AttemptAcquire(address);
        lock (gate)
        {
            if (lease is not { IsAcquired: false } && sockets.TryTake(address, 1, Divisor)) return true;
        }

        tally.Connection("too-fast");
        return false;
    }

    /// <summary>The server has finished with an accepted socket.</summary>
    public void Release(CallerAddress address)
    {
        lock (gate) sockets.Give(address, 1);
    }

    public void Dispose() => rates.Dispose();
}

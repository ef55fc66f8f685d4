using System.Threading.RateLimiting;
using Vivim.Gateway.Configuration;
using Vivim.Gateway.Limits;

namespace Vivim.Gateway.Callers;

/// <summary>Bounds the calls of each person, and of each address for callers without a token: a token bucket each. Thread-safe.</summary>
/// <remarks>The limiter forgets a bucket that has been full for ten seconds.</remarks>
internal sealed class CallRates(LimitSettings settings) : IDisposable
{
    /// <summary>The response header, in gRPC the metadata, that tells how many calls the caller may make at once.</summary>
    public const string Header = "vivim-calls-left";

    private const int BurstSeconds = 10;

    private readonly PartitionedRateLimiter<Caller> buckets = PartitionedRateLimiter.Create((Caller caller) =>
        RateLimitPartition.GetTokenBucketLimiter(caller.Did ?? (object)caller.Address, _ =>
        {
            var rate = settings.CallsPerSecond * (caller.Did is null ? (int)FairShares.Weight(caller.Address) : 1);
            return new() { TokensPerPeriod = rate, ReplenishmentPeriod = TimeSpan.FromSeconds(1), TokenLimit = BurstSeconds * rate };
        }));

    /// <summary>Charges a caller with one call, and tells it what is left. Operators are not charged.</summary>
    public bool TryCharge(Caller caller, HttpResponse response)
    {
        if (caller.Kind == CallerKind.Operator) return true;
        using var lease = buckets.AttemptAcquire(caller);
        response.Headers[Header] = $"{buckets.GetStatistics(caller)?.CurrentAvailablePermits}";
        return lease.IsAcquired;
    }

    public void Dispose() => buckets.Dispose();
}

using System.Threading.RateLimiting;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Gateway.Mcp;

/// <summary>Bounds the requests of each grant at this node, beside the limits of their address. Thread-safe.</summary>
internal sealed class GrantRates : IDisposable
{
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private readonly PartitionedRateLimiter<Grant> windows = PartitionedRateLimiter.Create((Grant grant) =>
        RateLimitPartition.GetFixedWindowLimiter(
            grant.Id, _ => new() { PermitLimit = (int)grant.CallsPerMinute, Window = Window }));

    /// <exception cref="CallRefusedException">RATE_LIMITED.</exception>
    public void Charge(Grant grant)
    {
        using var lease = windows.AttemptAcquire(grant);
        if (lease.IsAcquired) return;
        throw ErrorReason.RateLimited.Because(
            $"the grant {grant.Name} allows {grant.CallsPerMinute} requests a minute", retryAfter: Window);
    }

    public void Dispose() => windows.Dispose();
}

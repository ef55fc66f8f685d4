namespace Vivim.Storage.Content;

/// <summary>
/// Spares an owner with many claims the sum over all of them for each post.
///
/// After a sum, the node may spend a small share of the owner's remaining quota without another. The shares of all nodes
/// of a cluster are together less than what remained, so a quota can be exceeded only if a large claim takes the rest
/// meanwhile, and only by those shares. Thread-safe.
/// </summary>
internal sealed class QuotaAllowances(TimeProvider clock)
{
    /// <summary>Fewer claims are summed in less time than one is written.</summary>
    private const int MinClaims = 32;

    private const int Shares = 64;

    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(1);

    private readonly Dictionary<(string Owner, Quota Quota), Allowance> allowances = [];
    private long sweptAt = clock.GetTimestamp();

    /// <summary>Records what a sum has found.</summary>
    public void Grant(string owner, Quota quota, Quota used)
    {
        if (used.Claims < MinClaims) return;
        lock (allowances)
        {
            if (clock.GetElapsedTime(sweptAt) > Lifetime) Sweep();
            allowances[(owner, quota)] = new Allowance(
                (quota.Bytes - used.Bytes) / Shares, (quota.Claims - used.Claims) / Shares, clock.GetTimestamp());
        }
    }

    /// <summary>Takes a claim from the owner's allowance, or returns false if it needs a sum.</summary>
    public bool TrySpend(string owner, Quota quota, long bytes)
    {
        lock (allowances)
        {
            if (!allowances.Remove((owner, quota), out var left)) return false;
            if (IsOver(left) || left.Claims == 0 || left.Bytes < bytes) return false;
            allowances[(owner, quota)] = left with { Bytes = left.Bytes - bytes, Claims = left.Claims - 1 };
            return true;
        }
    }

    private void Sweep()
    {
        sweptAt = clock.GetTimestamp();
        foreach (var (key, _) in allowances.Where(one => IsOver(one.Value)).ToList()) allowances.Remove(key);
    }

    private bool IsOver(Allowance allowance) => clock.GetElapsedTime(allowance.GrantedAt) > Lifetime;

    private sealed record Allowance(long Bytes, long Claims, long GrantedAt);
}

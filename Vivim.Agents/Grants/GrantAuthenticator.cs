using System.Collections.Concurrent;
using Vivim.Agents.Forms.V1;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;

namespace Vivim.Agents.Grants;

/// <summary>Turns a bearer token into the delegate of its grant. Thread-safe.</summary>
/// <remarks>A check counts for a second from its start, which is less than a revocation waits before it answers.</remarks>
public sealed class GrantAuthenticator
{
    private const int MaxCached = 10_000;

    private static readonly TimeSpan CacheLifetime = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, CheckedGrant> cache = new();
    private readonly GrantRuntime runtime;

    internal GrantAuthenticator(GrantRuntime runtime) => this.runtime = runtime;

    /// <summary>Checks a token, its grant, and that the grant's key is still a device of its owner.</summary>
    /// <param name="origin">The caller's address.</param>
    /// <exception cref="CallRefusedException">GRANT_INVALID, GRANT_EXPIRED or GRANT_REVOKED.</exception>
    public async ValueTask<GrantDelegate> Authenticate(string token, string origin, CancellationToken cancellation)
    {
        var id = GrantToken.ParseId(token) ?? throw ErrorReason.GrantInvalid.Because();
        var isFresh = cache.TryGetValue(id, out var known)
            && runtime.Agents.Clock.GetElapsedTime(known.CheckedAt) < CacheLifetime;
        if (known is null || !isFresh || !GrantToken.Matches(token, known.Record))
        {
            known = await Check(id, token, origin, cancellation);
            if (cache.Count >= MaxCached) cache.Clear();
            cache[id] = known;
        }

        return new GrantDelegate(runtime, GrantCore.RequireLive(known.Record, runtime.NowMs), new(known.Owner, origin));
    }

    private async Task<CheckedGrant> Check(string id, string token, string origin, CancellationToken cancellation)
    {
        var startedAt = runtime.Agents.Clock.GetTimestamp();
        var record = await runtime.Store.ReadForCaller(tables => tables.Grants.Find(id), cancellation);
        if (record is null || !GrantToken.Matches(token, record)) throw ErrorReason.GrantInvalid.Because();
        var grant = GrantCore.RequireLive(record, runtime.NowMs).Grant;
        await runtime.RequireDevice(grant, origin, cancellation);
        return new CheckedGrant(record, Did.Parse(grant.Owner), startedAt);
    }

    private sealed record CheckedGrant(GrantRecord Record, Did Owner, long CheckedAt);
}

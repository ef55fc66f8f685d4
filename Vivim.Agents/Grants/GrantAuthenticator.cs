using System.Collections.Concurrent;
using Google.Protobuf;
using Vivim.Agents.Ai.Secrets;
using Vivim.Agents.Forms.V1;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;

namespace Vivim.Agents.Grants;

/// <summary>Turns a bearer token into the delegate of its grant. Thread-safe.</summary>
/// <remarks>
/// A check counts for a second from its start, which is less than a revocation waits before it answers.
/// </remarks>
public sealed class GrantAuthenticator
{
    private const int MaxCached = 10_000;

    private static readonly TimeSpan CacheLifetime = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, CheckedGrant> cache = new();
    private readonly GrantRuntime runtime;

    internal GrantAuthenticator(GrantRuntime runtime) => this.runtime = runtime;

    /// <summary>Checks a token, its grant, and that the grant's key is still a device of its owner.</summary>
    /// <param name="origin">The caller's address.</param>
    /// <exception cref="CallRefusedException">
    /// GRANT_INVALID, TOKEN_EXPIRED, GRANT_EXPIRED, GRANT_REVOKED or NODE_BEHIND.
    /// </exception>
    public async ValueTask<GrantDelegate> Authenticate(string token, string origin, CancellationToken cancellation)
    {
        var id = GrantToken.ParseId(token) ?? throw ErrorReason.GrantInvalid.Because();
        var isFresh = cache.TryGetValue(id, out var known)
            && runtime.Agents.Clock.GetElapsedTime(known.CheckedAt) < CacheLifetime;
        var hash = VirtualSecret.HashOf(token);
        if (known is null || !isFresh || !SignInCore.Opens(known.Record, hash, runtime.NowMs))
        {
            known = await Check(id, hash, origin, cancellation);
            if (cache.Count >= MaxCached) cache.Clear();
            cache[id] = known;
        }

        return new GrantDelegate(runtime, GrantCore.RequireLive(known.Record, runtime.NowMs), new(known.Owner, origin));
    }

    private async Task<CheckedGrant> Check(string id, ByteString hash, string origin, CancellationToken cancellation)
    {
        var startedAt = runtime.Agents.Clock.GetTimestamp();
        var record = await runtime.Store.ReadForCaller(tables => tables.Grants.Find(id), cancellation);
        if (record is null) throw ErrorReason.GrantInvalid.Because();
        SignInCore.RequireOpens(record, hash, runtime.NowMs);
        await runtime.RequireUsable(record, origin, cancellation);
        return new CheckedGrant(record, Did.Parse(record.Grant.Owner), startedAt);
    }

    private sealed record CheckedGrant(GrantRecord Record, Did Owner, long CheckedAt);
}

using System.Data.Common;
using Vivim.Actors.Stores;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Tokens;
using Vivim.Protocol.V1;

namespace Vivim.Actors.Admissions;

/// <summary>The rights of admitted browser keys. Thread-safe.</summary>
/// <remarks>
/// Anybody can sign a token, so lookups share one copy of the table, and strangers cause one read a second at most.
/// A change counts at once at this node, and within that second at the others.
/// </remarks>
public sealed class AdmissionRegistry(TableStore store, TimeProvider clock)
{
    private static readonly TimeSpan CacheLifetime = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(5);

    private readonly AdmissionTable table = new(store.Writer);
    private readonly Lock gate = new();
    private Task<List<Admission>>? cached;
    private long cachedAt;

    private long NowMs => clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Lists the admissions in force, past the cache.</summary>
    public Task<List<Admission>> List(CancellationToken cancellation) => store.Run(() => table.List(NowMs), cancellation);

    /// <summary>Adds or replaces an admission, durably.</summary>
    public async Task Admit(Admission admission, CancellationToken cancellation)
    {
        await store.Run(() => table.Put(admission, NowMs), cancellation);
        Invalidate();
    }

    /// <summary>Ends an admission, durably.</summary>
    /// <exception cref="CallRefusedException">ADMISSION_UNKNOWN.</exception>
    public async Task Revoke(string code, CancellationToken cancellation)
    {
        var wasPresent = await store.Run(() => table.Delete(code), cancellation);
        Invalidate();
        if (!wasPresent)
            throw ErrorReason.AdmissionUnknown.Because($"{code} is not admitted: {ErrorReason.AdmissionUnknown.Remedy}");
    }

    /// <summary>Finds the admission in force for a did:key.</summary>
    /// <exception cref="CallRefusedException">DATABASE_UNAVAILABLE.</exception>
    public async Task<Admission?> Find(Did key, CancellationToken cancellation)
    {
        try
        {
            var admissions = await ReadCached().WaitAsync(ReadTimeout, clock, cancellation);
            var code = AdmissionCode.Of(key);
            return admissions.Find(admission => admission.Code == code && admission.ExpiresAtMs > NowMs);
        }
        catch (Exception e) when (e is DbException or TimeoutException)
        {
            // As a fault, each stranger's call would write a stack trace to the log.
            throw ErrorReason.DatabaseUnavailable.Because();
        }
    }

    /// <summary>Whether a did:key has a right now.</summary>
    /// <exception cref="CallRefusedException">DATABASE_UNAVAILABLE.</exception>
    public async Task<bool> Allows(Did key, OperatorRight right, CancellationToken cancellation) =>
        await Find(key, cancellation) is { } admission && admission.Rights.Contains(right);

    /// <summary>Completes when a key has lost a right, and fails when the node cannot tell.</summary>
    public async Task WaitUntilDenied(Did key, OperatorRight right, CancellationToken cancellation)
    {
        while (await Allows(key, right, cancellation)) await Task.Delay(CacheLifetime, clock, cancellation);
    }

    private Task<List<Admission>> ReadCached()
    {
        lock (gate)
        {
            if (cached is null || (cached.IsCompleted && clock.GetElapsedTime(cachedAt) >= CacheLifetime))
            {
                cachedAt = clock.GetTimestamp();
                cached = List(CancellationToken.None);
            }

            return cached;
        }
    }

    private void Invalidate()
    {
        lock (gate) cached = null;
    }
}

using System.Security.Cryptography;
using Google.Protobuf;
using Vivim.Agents.Forms.V1;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Budgets;

/// <summary>What a key permits. A node applies these rules to choose a key, and the key's entity applies them again to decide.</summary>
[Deterministic]
internal static class KeyRules
{
    public static bool IsVirtual(this V1.ApiKey key) => key.Provider.Length == 0;

    /// <summary>Whether the key belongs to a worker type or an agent. It has no secret, so nobody outside can use it.</summary>
    public static bool IsAllocation(this V1.ApiKey key) => key.AllocationReason.Length > 0;

    /// <summary>Why no call may use the key, or null.</summary>
    public static CallRefusedException? Unusable(this V1.ApiKey key, long nowMs) =>
        key.RevokedReason.Length > 0 ? ErrorReason.ApiKeyRevoked.Because($"the key {key.Name} is revoked: {key.RevokedReason}")
        : key.ExpiresAtMs > 0 && nowMs >= key.ExpiresAtMs ? ErrorReason.ApiKeyRevoked.Because($"the key {key.Name} has expired")
        : key.LockedReason.Length > 0 ? ErrorReason.ApiKeyLocked.Because($"the key {key.Name} is locked: {key.LockedReason}")
        : null;

    /// <summary>Why the key's permissions forbid a call, or null.</summary>
    public static CallRefusedException? Forbidden(this V1.ApiKey key, V1.AiCall call, IEnumerable<string> tools)
    {
        var permitted = key.Permissions;
        var forbidden = !Permits(permitted.Providers, call.Provider) ? $"the provider {call.Provider}"
            : !Permits(permitted.Models, call.Model) ? $"the model {call.Model}"
            : !Permits(permitted.WorkerTypes, call.Worker) ? call.Worker.Length > 0 ? $"the worker type {call.Worker}" : "other callers"
            : tools.FirstOrDefault(tool => !Permits(permitted.Tools, tool)) is { } tool ? $"the tool {tool}"
            : null;
        return forbidden is null ? null : ErrorReason.ApiKeyForbids.Because($"the key {key.Name} does not permit {forbidden}");
    }

    /// <summary>An empty list permits every name.</summary>
    public static bool Permits(IList<string> patterns, string name) => patterns.Count == 0 || patterns.Any(pattern =>
        pattern.EndsWith('*') ? name.Length > 0 && name.AsSpan().StartsWith(pattern.AsSpan()[..^1]) : name == pattern);

    /// <summary>The secrets that work now, the current one first.</summary>
    public static IEnumerable<KeySecret> Secrets(this KeyRecord record, long nowMs) =>
        ((KeySecret?[])[record.Current, nowMs < record.Key.OverlapEndsAtMs ? record.Former : null]).OfType<KeySecret>();

    /// <summary>Whether a virtual key has a secret with this hash.</summary>
    public static bool Accepts(this KeyRecord record, ByteString hash, long nowMs) =>
        !hash.IsEmpty && record.Secrets(nowMs).Any(secret => CryptographicOperations.FixedTimeEquals(secret.Hash.Span, hash.Span));

    public static KeyMark Mark(this KeyRecord record) => new()
    {
        Version = record.Version,
        UsedMicros = record.Key.Allowance(V1.ApiKeyMeter.MicrosInTotal).Used,
        RevokedReason = record.Key.RevokedReason,
        Hash = record.Current?.Hash ?? ByteString.Empty,
    };

    /// <summary>Whether a node has seen a later state of the key. Neither a version nor a revocation ever goes back.</summary>
    public static bool IsBehind(this KeyRecord record, KeyMark mark) =>
        mark.Version > record.Version || (mark.RevokedReason.Length > 0 && record.Key.RevokedReason.Length == 0);
}

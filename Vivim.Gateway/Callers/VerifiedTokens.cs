using System.Diagnostics.CodeAnalysis;
using Vivim.Ledger.Caching;
using Vivim.Protocol.Tokens;

namespace Vivim.Gateway.Callers;

/// <summary>
/// Verifies each token's signature once, since a client sends one token for minutes. It remembers only who has signed a
/// token. Whether that key still acts for anybody is looked up in every call. Thread-safe.
/// </summary>
internal sealed class VerifiedTokens
{
    /// <summary>About 15 MB.</summary>
    private const int Capacity = 20_000;

    /// <summary>Clients renew their tokens, so a cache that only evicts when full would fill with expired ones.</summary>
    private const long RotateEveryMs = TimeSpan.MillisecondsPerMinute;

    private readonly Lock gate = new();
    private readonly BoundedCache<string, CallerToken> tokens = new(Capacity, StringComparer.Ordinal);
    private long rotatedAtMs;

    /// <inheritdoc cref="CallerToken.TryVerify"/>
    public bool TryVerify(
        string text, string chainId, long now, [NotNullWhen(true)] out CallerToken? token, [NotNullWhen(false)] out TokenRefusal? refusal)
    {
        refusal = null;
        lock (gate)
        {
            if (Math.Abs(now - rotatedAtMs) >= RotateEveryMs)
            {
                tokens.Rotate();
                rotatedAtMs = now;
            }

            if (tokens.TryGet(text, out token) && token.ChainId == chainId && IsCurrent(token, now)) return true;
        }

        if (!CallerToken.TryVerify(text, chainId, now, out token, out refusal)) return false;
        lock (gate) tokens.Add(text, token);
        return true;
    }

    private static bool IsCurrent(CallerToken token, long now) =>
        now < token.ExpiresAtMs && token.IssuedAtMs - now <= CallerToken.ClockDifference.TotalMilliseconds;
}

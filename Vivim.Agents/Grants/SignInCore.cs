using System.Security.Cryptography;
using Google.Protobuf;
using Vivim.Agents.Forms.V1;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Grants;

/// <summary>
/// The life of a grant's codes and tokens (docs/spec/oauth.md). It sees only their hashes, and changes the given record.
/// </summary>
internal static class SignInCore
{
    public const long CodeLifetimeMs = 5 * TimeSpan.MillisecondsPerMinute;
    public const long AccessLifetimeMs = TimeSpan.MillisecondsPerHour;

    /// <summary>
    /// How long a replaced refresh token still works. Clients refresh in parallel, and answers get lost.
    /// </summary>
    public const long GraceMs = TimeSpan.MillisecondsPerMinute;

    /// <summary>
    /// The most tokens of each kind. This bounds a grant's row, and its writes within the grace period.
    /// </summary>
    public const int MaxTokens = 16;

    /// <summary>Whether a bearer token is a grant's lasting one, or an access token that has not expired.</summary>
    public static bool Opens(GrantRecord record, ByteString hash, long nowMs) => record.SignIn is { } signIn
        ? nowMs < Find(signIn.AccessTokens, hash)?.ExpiresMs
        : Matches(hash, record.TokenHash);

    /// <exception cref="CallRefusedException">GRANT_INVALID or TOKEN_EXPIRED.</exception>
    public static void RequireOpens(GrantRecord record, ByteString hash, long nowMs)
    {
        if (Opens(record, hash, nowMs)) return;
        throw record.SignIn is { } signIn && Find(signIn.AccessTokens, hash) is not null
            ? ErrorReason.TokenExpired.Because("the access token has expired: refresh it")
            : ErrorReason.GrantInvalid.Because();
    }

    /// <summary>Compares two hashes in constant time.</summary>
    public static bool Matches(ByteString hash, ByteString? stored) =>
        stored is not null && CryptographicOperations.FixedTimeEquals(hash.Span, stored.Span);

    /// <summary>Exchanges the code for the first tokens.</summary>
    /// <returns>False if it has been redeemed before, so that the grant must end.</returns>
    /// <exception cref="CallRefusedException">TOKEN_EXPIRED.</exception>
    public static bool TryRedeem(SignInRecord signIn, TokenHashes next, long nowMs)
    {
        if (!signIn.FamilyHash.IsEmpty) return false;
        if (nowMs >= signIn.Code.ExpiresMs) throw ErrorReason.TokenExpired.Because("the code has expired: sign in again");
        signIn.FamilyHash = next.Family;
        Issue(signIn, next, nowMs);
        return true;
    }

    /// <summary>Exchanges a refresh token of the grant's family for the next tokens.</summary>
    /// <returns>
    /// False if it was replaced before the grace period. Two parties hold tokens then, so the grant must end.
    /// </returns>
    /// <exception cref="CallRefusedException">RATE_LIMITED.</exception>
    public static bool TryRotate(SignInRecord signIn, ByteString used, TokenHashes next, long nowMs)
    {
        var valid = signIn.RefreshTokens.Where(token => token.ExpiresMs == 0 || nowMs < token.ExpiresMs).ToList();
        if (Find(valid, used) is not { } presented) return false;

        // A full list has a token in its grace period, so room comes by itself.
        if (valid.Count >= MaxTokens)
        {
            throw ErrorReason.RateLimited.Because(
                "the grant's tokens are refreshed too often", retryAfter: TimeSpan.FromMilliseconds(GraceMs));
        }

        if (presented.ExpiresMs == 0)
        {
            // This also replaces the tokens of parallel refreshes, of which a client keeps only one.
            foreach (var token in valid.Where(token => token.ExpiresMs == 0)) token.ExpiresMs = nowMs + GraceMs;
        }

        signIn.RefreshTokens.Clear();
        signIn.RefreshTokens.AddRange(valid);
        Issue(signIn, next, nowMs);
        return true;
    }

    private static void Issue(SignInRecord signIn, TokenHashes next, long nowMs)
    {
        if (signIn.AccessTokens.Count >= MaxTokens) signIn.AccessTokens.RemoveAt(0);
        signIn.AccessTokens.Add(new IssuedSecret { Hash = next.Access, ExpiresMs = nowMs + AccessLifetimeMs });
        signIn.RefreshTokens.Add(new IssuedSecret { Hash = next.Refresh });
    }

    public static IssuedSecret? Find(IEnumerable<IssuedSecret> secrets, ByteString hash) =>
        secrets.FirstOrDefault(secret => Matches(hash, secret.Hash));
}

/// <summary>The hashes of the tokens that are about to be issued, and of the refresh token's family.</summary>
internal sealed record TokenHashes(ByteString Access, ByteString Refresh, ByteString Family);

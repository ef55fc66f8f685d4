using System.Security.Cryptography;
using Vivim.Agents.Forms.V1;
using Vivim.Ai.Secrets;

namespace Vivim.Agents.Grants;

/// <summary>A grant's bearer token: <c>vmcp_</c>, the digits of its id, <c>_</c> and 192 random bits.</summary>
internal static class GrantToken
{
    private const string IdPrefix = "grant-";
    private const string TokenPrefix = "vmcp_";
    private const int IdDigits = 32;
    private const int SecretDigits = 48;

    /// <summary>The id is longer than an agent's name can be, so the two never collide in the log.</summary>
    public static string CreateId() => IdPrefix + RandomNumberGenerator.GetHexString(IdDigits, lowercase: true);

    public static bool IsId(string text) => text.Length == IdPrefix.Length + IdDigits
        && text.StartsWith(IdPrefix, StringComparison.Ordinal) && text[IdPrefix.Length..].All(char.IsAsciiHexDigitLower);

    public static string Create(string id) =>
        $"{TokenPrefix}{id[IdPrefix.Length..]}_{RandomNumberGenerator.GetHexString(SecretDigits, lowercase: true)}";

    /// <summary>Returns the id of the grant that a token claims, or null if it has another form.</summary>
    public static string? ParseId(string token)
    {
        if (token.Length != TokenPrefix.Length + IdDigits + 1 + SecretDigits) return null;
        var id = string.Concat(IdPrefix, token.AsSpan(TokenPrefix.Length, IdDigits));
        return IsId(id) ? id : null;
    }

    public static bool Matches(string token, GrantRecord record) =>
        CryptographicOperations.FixedTimeEquals(VirtualSecret.HashOf(token).Span, record.TokenHash.Span);
}

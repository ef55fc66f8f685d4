using System.Security.Cryptography;

namespace Vivim.Agents.Grants;

/// <summary>
/// A grant's secrets: a prefix such as <c>vmcp_</c>, the digits of its id, <c>_</c> and 192 random bits.
/// </summary>
internal static class GrantToken
{
    private const string IdPrefix = "grant-";
    private const string TokenPrefix = "vmcp_";
    private const string CodePrefix = "vmcc_";
    private const string RefreshPrefix = "vmcr_";
    private const int IdDigits = 32;
    private const int SecretDigits = 48;

    private static readonly int Length = TokenPrefix.Length + IdDigits + 1 + SecretDigits;

    /// <summary>The id is longer than an agent's name can be, so the two never collide in the log.</summary>
    public static string CreateId() => IdPrefix + RandomNumberGenerator.GetHexString(IdDigits, lowercase: true);

    public static bool IsId(string text) => text.Length == IdPrefix.Length + IdDigits
        && text.StartsWith(IdPrefix, StringComparison.Ordinal) && text[IdPrefix.Length..].All(char.IsAsciiHexDigitLower);

    /// <summary>Creates a grant's lasting token, or an access token.</summary>
    public static string Create(string id) => Create(TokenPrefix, id);

    /// <summary>Creates an authorization code.</summary>
    public static string CreateCode(string id) => Create(CodePrefix, id);

    /// <summary>Creates the part that all refresh tokens of a grant begin with.</summary>
    public static string CreateFamily(string id) => Create(RefreshPrefix, id);

    public static string CreateRefreshToken(string family) => $"{family}_{CreateSecret()}";

    /// <summary>Returns the family that a refresh token claims, or null if it has another form.</summary>
    public static string? ParseFamily(string token) => token.Length == Length + 1 + SecretDigits ? token[..Length] : null;

    /// <summary>
    /// Returns the id of the grant that a token, code or family claims, or null if it has another form.
    /// </summary>
    public static string? ParseId(string token)
    {
        if (token.Length != Length) return null;
        var id = string.Concat(IdPrefix, token.AsSpan(TokenPrefix.Length, IdDigits));
        return IsId(id) ? id : null;
    }

    private static string Create(string prefix, string id) => $"{prefix}{id[IdPrefix.Length..]}_{CreateSecret()}";

    private static string CreateSecret() => RandomNumberGenerator.GetHexString(SecretDigits, lowercase: true);
}

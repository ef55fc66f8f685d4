using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;

namespace Vivim.Agents.Ai.Secrets;

/// <summary>The secret of a virtual key: <c>vk-NAME-</c> and 192 random bits. So many bits need no slow hash.</summary>
internal static class VirtualSecret
{
    private const string Prefix = "vk-";
    private const int RandomDigits = 48;

    public static string Create(string name) => $"{Prefix}{name}-{RandomNumberGenerator.GetHexString(RandomDigits, lowercase: true)}";

    /// <summary>The name of the key that a secret claims to belong to. Null if it has another form.</summary>
    public static string? NameIn(string secret) =>
        secret.StartsWith(Prefix, StringComparison.Ordinal) && secret.Length > Prefix.Length + 1 + RandomDigits
            ? secret[Prefix.Length..^(RandomDigits + 1)]
            : null;

    public static ByteString HashOf(string secret) => ByteString.CopyFrom(SHA256.HashData(Encoding.UTF8.GetBytes(secret)));
}

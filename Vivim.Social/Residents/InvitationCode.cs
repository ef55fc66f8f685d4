using System.Security.Cryptography;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Input;

namespace Vivim.Social.Residents;

/// <summary>The secret of an invitation link. The tables hold only its hash.</summary>
internal static class InvitationCode
{
    /// <summary>An invitation's id is the start of its hash.</summary>
    public const int IdLength = 12;

    private const int Length = 32;
    private const string Marker = "invitation=";

    public static string Generate() => RandomNumberGenerator.GetHexString(Length, lowercase: true);

    /// <summary>The code is in the fragment, which reaches no proxy's log and no link preview.</summary>
    public static string ToLink(string code, Uri? site) => $"{site?.GetLeftPart(UriPartial.Authority)}/join#{Marker}{code}";

    /// <summary>Hashes a pasted code, or that of a pasted link.</summary>
    /// <exception cref="CallRefusedException">INVITATION_INVALID.</exception>
    public static string Hash(string text)
    {
        var code = PastedText.Trim(text.Split(Marker)[^1]).TrimEnd('.', ',', ')', '>', '"');
        if (code.Length == Length && code.All(char.IsAsciiHexDigit))
        {
            return Convert.ToHexStringLower(SHA256.HashData(Convert.FromHexString(code)));
        }

        throw ErrorReason.InvitationInvalid.Because(
            $"an invitation link ends with {Length} hexadecimal digits: copy the whole link");
    }

    /// <summary>Reads an id, or derives it from a link or a code.</summary>
    public static string ToId(string text) =>
        text.Length == IdLength && text.All(char.IsAsciiHexDigit) ? text.ToLowerInvariant() : Hash(text)[..IdLength];
}

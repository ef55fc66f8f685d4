using SimpleBase;

namespace Vivim.Cli.Keys;

/// <summary>
/// The start of a did:vivim, as lists show it beside a name. It keeps 80 bits: too many to forge, and enough for the
/// node to find the rest.
/// </summary>
internal static class ShortDid
{
    private const string Scheme = "did:vivim:";
    private const string Prefix = Scheme + "b";
    private const int Letters = 16;

    /// <summary>Names a person in a list. Somebody without a name keeps the whole DID.</summary>
    /// <remarks>The DID comes first, so that no name can pass for it.</remarks>
    public static string Label(string did, string name) =>
        name.Length == 0 ? did : $"{did[..Math.Min(did.Length, Prefix.Length + Letters)]} ({name})";

    /// <summary>Returns the first bytes of the identifier, or null if the text is no short DID.</summary>
    public static byte[]? Parse(string text)
    {
        // The web app leaves the scheme out.
        if (!text.StartsWith(Scheme, StringComparison.Ordinal)) text = Scheme + text;
        if (text.Length != Prefix.Length + Letters || !text.StartsWith(Prefix, StringComparison.Ordinal)) return null;
        var letters = text[Prefix.Length..];
        return letters.All(c => c is (>= 'a' and <= 'z') or (>= '2' and <= '7')) ? Base32.FileCoin.Decode(letters) : null;
    }
}

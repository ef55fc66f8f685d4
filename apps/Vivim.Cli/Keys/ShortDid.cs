using SimpleBase;
using Vivim.Protocol.Keys;

namespace Vivim.Cli.Keys;

/// <summary>
/// The start of a did:vivim, as lists show it beside a name. It keeps 80 bits: too many to forge, and enough for the
/// node to find the rest.
/// </summary>
internal static class ShortDid
{
    public const string Scheme = "did:vivim:";

    /// <summary>The characters after the scheme: the letter that names the base, and 16 of the identifier.</summary>
    public const int Length = 1 + Letters;

    private const string Alphabet = "abcdefghijklmnopqrstuvwxyz234567";
    private const string Prefix = Scheme + "b";
    private const int Letters = 16;
    private const int MinLetters = 6;
    private const int AllLetters = 52;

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
        return letters.All(Alphabet.Contains) ? Base32.FileCoin.Decode(letters) : null;
    }

    /// <summary>
    /// Returns the text with its scheme, if it is a whole did:vivim or enough of its start. Otherwise null.
    /// </summary>
    public static string? FindStart(string text)
    {
        if (!text.StartsWith(Scheme, StringComparison.Ordinal)) text = Scheme + text;
        if (Did.TryParse(text, out _)) return text;
        return text.StartsWith(Prefix, StringComparison.Ordinal)
            && text[Prefix.Length..] is { Length: >= MinLetters and < AllLetters } letters
            && letters.All(Alphabet.Contains)
            ? text
            : null;
    }

    /// <summary>
    /// Returns the hexadecimal digits of the identifier that a start of fewer than 16 letters determines.
    /// </summary>
    public static string ToHex(string start)
    {
        var letters = start[Prefix.Length..];
        return Convert.ToHexStringLower(Base32.FileCoin.Decode(letters.PadRight(Letters, 'a')))[..(letters.Length * 5 / 4)];
    }
}

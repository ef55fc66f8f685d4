using System.Globalization;
using System.Text;

namespace Vivim.Protocol.Input;

/// <summary>Undoes what editors, mail programs and keyboards do to a text that is copied through them.</summary>
public static class PastedText
{
    private const string Quotes = "\"'`“”„‘’‚«»‹›<>()";
    private const string SentenceEnds = ".,;。";

    /// <summary>Letters and marks without a shape: the grapheme joiner, the Hangul fillers and blank Braille.</summary>
    private const string Fillers = "\u034F\u115F\u1160\u3164\uFFA0\u2800";

    private const int FullWidthOffset = '！' - '!';

    /// <summary>Turns every kind of line break into a line feed, and drops a byte order mark.</summary>
    public static string NormalizeLines(string text) =>
        text.TrimStart('\uFEFF').ReplaceLineEndings("\n").Replace('\v', '\n');

    /// <summary>
    /// Recovers a code, id or address, which has only ASCII and no spaces. Drops white space, invisible characters and
    /// surrounding punctuation, and restores hyphens and full-width characters.
    /// </summary>
    public static string CleanCode(string text)
    {
        var code = new StringBuilder(text.Length);
        foreach (var character in text.Where(static c => !char.IsWhiteSpace(c) && !IsFormat(c)))
        {
            code.Append(character switch
            {
                >= '！' and <= '～' => (char)(character - FullWidthOffset),
                _ when IsDash(character) => '-',
                _ => character,
            });
        }

        return code.ToString().AsSpan().TrimStart(Quotes).TrimEnd(Quotes + SentenceEnds).ToString();
    }

    /// <summary>Removes white space and invisible characters from both ends.</summary>
    public static string Trim(string text)
    {
        var rest = text.AsSpan();
        while (rest is [var first, ..] && IsInvisible(first)) rest = rest[1..];
        while (rest is [.., var last] && IsInvisible(last)) rest = rest[..^1];
        return rest.Length == text.Length ? text : rest.ToString();
    }

    /// <summary>Whether a text shows nothing.</summary>
    public static bool IsBlank(string text) => text.All(static c => IsInvisible(c) || Fillers.Contains(c));

    /// <summary>Whether a character is a hyphen, or a dash or minus sign that an editor has made of one.</summary>
    public static bool IsDash(char character) =>
        character == '−' || char.GetUnicodeCategory(character) == UnicodeCategory.DashPunctuation;

    /// <summary>Reads the letters of a code in Crockford's base 32, which takes O for 0, and I or L for 1.</summary>
    internal static string CleanCrockford(string text) => CleanCode(text)
        .Replace("-", "", StringComparison.Ordinal)
        .ToUpperInvariant().Replace('O', '0').Replace('I', '1').Replace('L', '1');

    private static bool IsInvisible(char character) =>
        char.IsWhiteSpace(character) || IsFormat(character) || character is >= '\uFE00' and <= '\uFE0F';

    private static bool IsFormat(char character) => char.GetUnicodeCategory(character) == UnicodeCategory.Format;
}

using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using ICU4N.Text;

namespace Vivim.Agents.Moderation;

/// <summary>A text as the moderation rules see it: normalized, and split into words and host names.</summary>
internal sealed class PostText
{
    private const int MaxHostLength = 253;

    private static readonly Regex Link = new(@"https?://[^\s,]+", RegexOptions.NonBacktracking);
    private static readonly Regex Address =
        new(@"(?:https?://|did:)\S+|[a-z0-9-]+(?:\.[a-z0-9-]+)+/\S*", RegexOptions.NonBacktracking);
    private static readonly Regex Name = new(@"[\p{L}\p{M}\p{N}.-]+", RegexOptions.NonBacktracking);
    private static readonly Regex AsciiName = new("[a-z0-9.-]+", RegexOptions.NonBacktracking);

    private readonly string normalized;

    /// <summary>Normalizes by NFKC with case folding, which also removes invisible characters (Unicode §3.13).</summary>
    public PostText(string text)
    {
        normalized = Ascii.IsValid(text) ? text.ToLowerInvariant() : Normalizer2.NFKCCaseFoldInstance.Normalize(text);
        Words = SplitWords(normalized);
    }

    /// <summary>Runs of letters, digits and marks. In a script without spaces, each character is a word.</summary>
    public string[] Words { get; }

    /// <summary>Counts the http and https links.</summary>
    public int CountLinks() => Link.Count(normalized);

    /// <summary>Counts the words outside links.</summary>
    public int CountProseWords() => SplitWords(Link.Replace(normalized, " ")).Length;

    /// <summary>
    /// Lists what a copy of this text would share: its hosts, and its words but numbers and names. A spammer varies the
    /// paths of links, so those count only where the text says nothing else.
    /// </summary>
    public IEnumerable<string> ListFeatures()
    {
        var prose = Address.Replace(normalized, " ");
        var words = SplitWords(prose).Where(word => !word.Any(char.IsDigit)).ToList();
        var links = words.Count > 1 ? [] : Address.Matches(normalized).Select(link => link.Value);
        return [.. FindHosts(), .. links, .. words];
    }

    /// <summary>
    /// Counts the different words. In a script without spaces, a word has about two and a half characters.
    /// </summary>
    public double CountDistinctWords() => Words.Distinct().Sum(word => IsUnspaced(word[0]) ? 0.4 : 1);

    /// <summary>Finds everything that looks like a host name, with or without a scheme, in its ASCII form.</summary>
    public IEnumerable<string> FindHosts()
    {
        // Browsers accept percent-encoding and the ideographic full stop in a host.
        var text = Uri.UnescapeDataString(normalized).ToLowerInvariant().Replace('。', '.');

        // In a script without spaces, an ASCII host touches the words around it.
        var embedded = AsciiName.Matches(text).Where(match => match.Index == 0 || IsBoundary(text[match.Index - 1]));
        return Name.Matches(text).Concat(embedded)
            .SelectMany(match => match.Value.Split(".."))
            .Select(name => ToHost(name.Trim('.', '-')))
            .OfType<string>();

        static bool IsBoundary(char c) => !char.IsLetter(c) || IsUnspaced(c);
    }

    /// <summary>Converts the whole text to a host name in its ASCII form. Null if it is not one.</summary>
    public string? ToHost() => Name.Match(normalized).Length == normalized.Length ? ToHost(normalized.Trim('.')) : null;

    /// <summary>Names the script of most letters outside links, or "none".</summary>
    public string FindMainScript() => Link.Replace(normalized, " ").EnumerateRunes()
        .Where(Rune.IsLetter)
        .CountBy(letter => NameScript(letter.Value))
        .OrderByDescending(script => script.Value)
        .Select(script => script.Key)
        .FirstOrDefault("none");

    private static string? ToHost(string name)
    {
        if (name.Length > MaxHostLength || !name.Contains('.', StringComparison.Ordinal)) return null;
        try
        {
            return Ascii.IsValid(name) ? name : new IdnMapping().GetAscii(name);
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    private static string[] SplitWords(string text)
    {
        var spaced = new StringBuilder(text.Length);
        foreach (var rune in text.EnumerateRunes())
        {
            if (!IsInWord(rune)) spaced.Append(' ');
            else if (IsUnspaced(rune.Value)) spaced.Append(' ').Append(rune).Append(' ');
            else spaced.Append(rune);
        }

        return spaced.ToString().Split(' ', StringSplitOptions.RemoveEmptyEntries);
    }

    private static bool IsInWord(Rune rune) => Rune.IsLetterOrDigit(rune)
        || Rune.GetUnicodeCategory(rune) is UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark;

    /// <summary>Korean has spaces, but joins particles to its words.</summary>
    private static bool IsUnspaced(int codePoint) =>
        NameScript(codePoint) is "Thai" or "Lao" or "Tibetan" or "Myanmar" or "Khmer" or "CJK";

    /// <summary>Approximates the script by the Unicode block.</summary>
    private static string NameScript(int codePoint) => codePoint switch
    {
        <= 0x02AF or (>= 0x1E00 and <= 0x1EFF) => "Latin",
        >= 0x0370 and <= 0x03FF => "Greek",
        >= 0x0400 and <= 0x052F => "Cyrillic",
        >= 0x0590 and <= 0x05FF => "Hebrew",
        >= 0x0600 and <= 0x06FF => "Arabic",
        >= 0x0900 and <= 0x0DFF => "Indic",
        >= 0x0E00 and <= 0x0E7F => "Thai",
        >= 0x0E80 and <= 0x0EFF => "Lao",
        >= 0x0F00 and <= 0x0FFF => "Tibetan",
        >= 0x1000 and <= 0x109F => "Myanmar",
        >= 0x1780 and <= 0x17FF => "Khmer",
        (>= 0x3005 and <= 0x9FFF) or (>= 0xAC00 and <= 0xD7AF) or (>= 0x20000 and <= 0x323AF) => "CJK",
        _ => "other",
    };
}

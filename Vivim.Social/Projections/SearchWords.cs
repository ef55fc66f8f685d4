using System.Globalization;
using System.Text;
using ICU4N.Text;
using Vivim.Protocol.Errors;

namespace Vivim.Social.Projections;

/// <summary>
/// Turns texts and queries into the tokens of the index. Both are first normalized by NFKC with case folding (Unicode §3.13).
/// Scripts without spaces become overlapping pairs of characters, and the last character of a run is a token too.
/// So every character begins a token, and a prefix query finds it.
/// </summary>
internal static class SearchWords
{
    private const int MaxQueryLength = 200, MaxQueryWords = 8, MaxWordLength = 64;

    /// <summary>Each character of a query is a token of a phrase, and a long phrase is costly to match.</summary>
    private const int MaxUnspacedLength = 16;

    /// <summary>Normalization can make a text eleven times as long. The rest of such a text is not indexed.</summary>
    private const int MaxNormalizedLength = 16 << 10;

    private enum Script
    {
        None,
        Spaced,
        Unspaced,
    }

    /// <summary>The tokens of a text, with spaces between them.</summary>
    public static string Of(string text) => string.Join(' ', Runs(text).Select(run =>
        run.Script == Script.Spaced ? Word(run.Text) : string.Join(' ', Pairs(run.Text).Append($"{run.Text.EnumerateRunes().Last()}"))));

    /// <summary>
    /// The FTS5 query for posts that have all words of a text. Tokens hold only letters and digits, so no syntax gets through.
    /// </summary>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT: the text is too long, or has no word or too many.</exception>
    public static string QueryOf(string text) => BuildQuery(text, wordSuffix: "");

    /// <summary>As <see cref="QueryOf"/>, but each word may be only a beginning. Null if the text has no word.</summary>
    public static string? PrefixQueryOf(string text) =>
        text.Length <= MaxQueryLength && Runs(text).Count == 0 ? null : BuildQuery(text, wordSuffix: "*");

    private static string BuildQuery(string text, string wordSuffix)
    {
        if (text.Length > MaxQueryLength || Runs(text) is not { Count: > 0 and <= MaxQueryWords } runs)
            throw ErrorReason.InvalidArgument.Because($"a search has 1 to {MaxQueryWords} words, and at most {MaxQueryLength} characters");
        if (runs.Where(run => run.Script == Script.Unspaced).Sum(run => run.Text.EnumerateRunes().Count()) > MaxUnspacedLength)
            throw ErrorReason.InvalidArgument.Because($"a search has at most {MaxUnspacedLength} characters of scripts without spaces");
        return string.Join(' ', runs.Select(run =>
            run.Script == Script.Spaced ? $"\"{Word(run.Text)}\"{wordSuffix}"
            : Pairs(run.Text).Any() ? $"\"{string.Join(' ', Pairs(run.Text))}\""
            : $"\"{run.Text}\"*").Distinct());
    }

    /// <summary>Splits at everything but letters, digits and marks, and where a script without spaces begins or ends.</summary>
    private static List<(string Text, Script Script)> Runs(string text)
    {
        var normal = Ascii.IsValid(text) ? text.ToLowerInvariant() : Normalizer2.NFKCCaseFoldInstance.Normalize(text);
        var runs = new List<(string, Script)>();
        var (start, at, script) = (0, 0, Script.None);
        // The added space ends the last run.
        foreach (var rune in string.Concat(normal.AsSpan(0, Math.Min(normal.Length, MaxNormalizedLength)), " ").EnumerateRunes())
        {
            var next = !IsInWord(rune) ? Script.None : IsUnspaced(rune) ? Script.Unspaced : Script.Spaced;
            if (next != script && script != Script.None) runs.Add((normal[start..at], script));
            if (next != script) (start, script) = (at, next);
            at += rune.Utf16SequenceLength;
        }

        return runs;
    }

    private static string Word(string run) => run.Length <= MaxWordLength ? run : string.Concat(run.EnumerateRunes().Take(MaxWordLength));

    private static IEnumerable<string> Pairs(string run) =>
        run.EnumerateRunes().Zip(run.EnumerateRunes().Skip(1), (first, second) => $"{first}{second}");

    private static bool IsInWord(Rune rune) => Rune.IsLetterOrDigit(rune)
        || Rune.GetUnicodeCategory(rune) is UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark;

    /// <summary>Thai, Lao, Tibetan, Myanmar, Khmer, kana, Han and Hangul. Korean has spaces, but joins particles to its words.</summary>
    private static bool IsUnspaced(Rune rune) => rune.Value
        is (>= 0x0E00 and <= 0x109F) or (>= 0x1780 and <= 0x17FF) or (>= 0x3005 and <= 0x9FFF) or (>= 0xAC00 and <= 0xD7AF)
        or (>= 0xF900 and <= 0xFAFF) or (>= 0x20000 and <= 0x323AF);
}

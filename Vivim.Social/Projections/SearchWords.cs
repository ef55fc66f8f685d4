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

    /// <summary>The tokens of a text, with spaces between them.</summary>
    public static string Of(string text) =>
        string.Join(' ', Runs(text).SelectMany(run => IsUnspaced(run[0]) ? [.. Pairs(run), $"{run[^1]}"] : (string[])[Word(run)]));

    /// <summary>
    /// The FTS5 query for posts that have all words of a text. Tokens hold only letters and digits, so no syntax gets through.
    /// </summary>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT: the text is too long, or has no word or too many.</exception>
    public static string QueryOf(string text)
    {
        if (text.Length > MaxQueryLength || Runs(text) is not { Count: > 0 and <= MaxQueryWords } runs)
            throw ErrorReason.InvalidArgument.Because($"a search has 1 to {MaxQueryWords} words, and at most {MaxQueryLength} characters");
        if (runs.Where(run => IsUnspaced(run[0])).Sum(run => run.Count) > MaxUnspacedLength)
            throw ErrorReason.InvalidArgument.Because($"a search has at most {MaxUnspacedLength} characters of scripts without spaces");
        return string.Join(' ', runs.Select(run =>
            !IsUnspaced(run[0]) ? $"\"{Word(run)}\""
            : run.Count == 1 ? $"\"{run[0]}\"*"
            : $"\"{string.Join(' ', Pairs(run))}\"").Distinct());
    }

    /// <summary>Splits at everything but letters, digits and marks, and where a script without spaces begins or ends.</summary>
    private static List<List<Rune>> Runs(string text)
    {
        var runs = new List<List<Rune>>();
        List<Rune>? run = null;
        foreach (var rune in Normalize(text).EnumerateRunes().Take(MaxNormalizedLength))
        {
            if (!IsInWord(rune)) run = null;
            else if (run is not null && IsUnspaced(run[0]) == IsUnspaced(rune)) run.Add(rune);
            else runs.Add(run = [rune]);
        }

        return runs;
    }

    private static string Normalize(string text) =>
        Ascii.IsValid(text) ? text.ToLowerInvariant() : Normalizer2.NFKCCaseFoldInstance.Normalize(text);

    private static string Word(List<Rune> run) => string.Concat(run.Take(MaxWordLength));

    private static IEnumerable<string> Pairs(List<Rune> run) => run.Zip(run.Skip(1), (first, second) => $"{first}{second}");

    private static bool IsInWord(Rune rune) =>
        Rune.IsLetterOrDigit(rune)
            || Rune.GetUnicodeCategory(rune) is UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark;

    /// <summary>Thai, Lao, Tibetan, Myanmar, Khmer, kana, Han and Hangul. Korean has spaces, but joins particles to its words.</summary>
    private static bool IsUnspaced(Rune rune) => rune.Value
        is (>= 0x0E00 and <= 0x109F) or (>= 0x1780 and <= 0x17FF) or (>= 0x3005 and <= 0x9FFF) or (>= 0xAC00 and <= 0xD7AF)
        or (>= 0xF900 and <= 0xFAFF) or (>= 0x20000 and <= 0x323AF);
}

using System.Globalization;
using System.Text;

namespace Vivim.Protocol.Content;

/// <summary>Finds the hashtags of a text, in any script (docs/spec/social.md#hashtags).</summary>
public static class Hashtags
{
    /// <summary>The most tags of a document.</summary>
    public const int MaxCount = 64;

    /// <summary>The longest tag, in bytes of UTF-8.</summary>
    public const int MaxBytes = 128;

    /// <summary>Catalan, Japanese, Persian and Sinhala write these within a word.</summary>
    private static readonly char[] Joiners = ['·', '・', '\u200C', '\u200D'];

    /// <summary>Lists the different tags of a text that a document can hold, as they are written and without "#".</summary>
    public static List<string> Find(string text)
    {
        if (!text.AsSpan().ContainsAny('#', '＃')) return [];
        var words = text.Split((char[]?)null).Where(word => !word.Contains("://", StringComparison.Ordinal));
        return [.. words.SelectMany(FindInWord).Where(Fits).Distinct().Take(MaxCount)];
    }

    /// <summary>Reads a text that is one whole tag, with or without its "#". Returns the tag without it, or null.</summary>
    public static string? Parse(string text)
    {
        var tag = text is ['#' or '＃', .. var rest] ? rest : text;
        return Find($"#{tag}") is [var found] && found == tag ? tag : null;
    }

    /// <summary>Whether a document may have a tag. It asks for no letters, since readers' versions of Unicode differ.</summary>
    internal static bool Fits(string tag) =>
        tag.Length > 0 && System.Text.Encoding.UTF8.GetByteCount(tag) <= MaxBytes && !tag.Any(c => c == ' ' || char.IsControl(c));

    private static IEnumerable<string> FindInWord(string word)
    {
        for (var at = 0; at < word.Length; at++)
        {
            if (word[at] is not ('#' or '＃')) continue;
            if (at > 0 && (char.IsAsciiLetterOrDigit(word[at - 1]) || "_/&#=".Contains(word[at - 1]))) continue;
            var end = at + 1;
            while (end < word.Length && Rune.TryGetRuneAt(word, end, out var rune) && IsPartOfTag(rune)) end += rune.Utf16SequenceLength;
            var tag = word[(at + 1)..end].TrimEnd(Joiners);
            if (tag.EnumerateRunes().Any(Rune.IsLetter)) yield return tag;
        }
    }

    private static bool IsPartOfTag(Rune rune) =>
        Rune.IsLetterOrDigit(rune) || rune.Value == '_' || (rune.IsBmp && Joiners.Contains((char)rune.Value))
        || Rune.GetUnicodeCategory(rune) is UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark;
}

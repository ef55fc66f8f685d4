using System.Globalization;
using System.Text;
using ICU4N.Text;

namespace Vivim.Protocol.Feeds;

/// <summary>What search, hashtags and muted words know of writing systems. Its user must reference the package ICU4N.</summary>
public static class Scripts
{
    /// <summary>The emoji that Unicode files as mathematics or punctuation, and the frame of a keycap.</summary>
    private const string OtherEmoji = "©®↔◻◼◽◾⤴⤵〰〽\u20E3";

    /// <summary>A shorter rest would too often be another word.</summary>
    private const int MinStemLength = 3;

    /// <summary>The article of Arabic and of Hebrew, alone and behind a particle.</summary>
    private static readonly string[] Articles = ["ال", "وال", "بال", "كال", "فال", "لل", "ولل", "وبال", "ה", "וה", "שה", "מה"];

    /// <summary>The particles that join a word, of which some swallow its article. Many words merely begin with these letters.</summary>
    private static readonly string[] Particles = ["و", "ب", "ل", "ו", "ב", "ל", "כ", "מ", "ש", "וב", "ול", "שב"];

    /// <summary>Applies NFKC with case folding (Unicode §3.13). Accents stay.</summary>
    public static string FoldCase(string text) =>
        Ascii.IsValid(text) ? text.ToLowerInvariant() : Normalizer2.NFKCCaseFoldInstance.Normalize(text);

    /// <summary>Whether a character is a letter, a digit, or a mark that belongs to one.</summary>
    public static bool IsPartOfWord(Rune rune) =>
        Rune.IsLetterOrDigit(rune)
        || Rune.GetUnicodeCategory(rune) is UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark;

    /// <summary>Thai, Lao, Tibetan, Myanmar, Khmer, kana, Han and Hangul. Korean has spaces, but joins particles to its words.</summary>
    public static bool IsUnspaced(Rune rune) => rune.Value
        is (>= 0x0E00 and <= 0x109F) or (>= 0x1100 and <= 0x11FF) or (>= 0x1780 and <= 0x17FF) or (>= 0x3005 and <= 0x9FFF)
        or (>= 0xAC00 and <= 0xD7AF) or (>= 0xF900 and <= 0xFAFF) or (>= 0xFF66 and <= 0xFF9F) or (>= 0x20000 and <= 0x323AF);

    /// <summary>Whether a character is an emoji or a like symbol. A skin tone is none.</summary>
    public static bool IsEmoji(Rune rune) => Rune.GetUnicodeCategory(rune) switch
    {
        UnicodeCategory.OtherSymbol when rune.Value is > 0x2000 and not 0xFFFD => true,
        UnicodeCategory.OtherNotAssigned => rune.Value is >= 0x1F000 and <= 0x1FAFF,
        _ => rune.IsBmp && OtherEmoji.Contains((char)rune.Value),
    };

    /// <summary>
    /// Whether a mark is one that most texts leave out: a point of Hebrew, a vowel of Arabic or Syriac, or the stretching
    /// stroke.
    /// </summary>
    public static bool IsOptionalPoint(char mark) => mark
        is (>= '\u0591' and <= '\u05BD') or (>= '\u05BF' and <= '\u05C7')
        or (>= '\u0610' and <= '\u061A') or '\u0640' or (>= '\u064B' and <= '\u065F') or '\u0670'
        or (>= '\u06D6' and <= '\u06ED') or (>= '\u0730' and <= '\u074A');

    /// <summary>Lists what an Arabic or Hebrew word may be without its joined article.</summary>
    /// <param name="isLoose">Whether to drop a lone particle too.</param>
    public static IEnumerable<string> ListStems(string word, bool isLoose) => word is not [>= '\u05D0' and <= '\u06FF', ..]
        ? []
        : Articles.Concat(isLoose ? Particles : [])
            .Where(start => word.Length - start.Length >= MinStemLength && word.StartsWith(start, StringComparison.Ordinal))
            .Select(start => word[start.Length..]);
}

using System.Text;
using ICU4N.Text;
using Vivim.Protocol.Feeds;

namespace Vivim.Social.Projections;

/// <summary>
/// Gives one spelling to texts that differ only in case, width, accents or optional vowel points.
/// Marks that are letters in their own right stay: the vowels of Indic scripts and Thai, and the voicing of kana.
/// </summary>
internal static class SearchFolding
{
    /// <summary>Normalization can make a text eleven times as long. The rest of such a text is dropped.</summary>
    private const int MaxLength = 16 << 10;

    /// <summary>Applies NFKC with case folding (Unicode §3.13), and then removes accents.</summary>
    public static string Fold(string text)
    {
        if (Ascii.IsValid(text)) return text.ToLowerInvariant();

        var caseless = Scripts.FoldCase(Prepare(text));
        var plain = new StringBuilder();
        foreach (var character in Normalizer2.NFDInstance.Normalize(caseless[..Math.Min(caseless.Length, MaxLength)]))
        {
            if (IsAccent(character)) continue;
            if (char.IsDigit(character)) plain.Append((int)char.GetNumericValue(character));
            else if (FindPlainSpelling(character) is { } spelling) plain.Append(spelling);
            else plain.Append(character);
        }

        return Normalizer2.NFCInstance.Normalize(plain.ToString());
    }

    /// <summary>Protects what NFKC would drop, join to its neighbour, or turn into punctuation.</summary>
    private static string Prepare(string text) => new StringBuilder(text)
        .Replace('\u200B', ' ')
        .Replace('´', '\'')
        .Replace("™", " ™ ")
        .Replace("℠", " ℠ ")
        .Replace("ℹ", " ℹ ")
        .Replace("‼", "❗❗")
        .Replace("⁉", "❗❓")
        .ToString();

    private static bool IsAccent(char mark) => Scripts.IsOptionalPoint(mark) || mark
        // The general blocks, as Latin, Greek and Cyrillic use them.
        is (>= '\u0300' and <= '\u036F') or (>= '\u0483' and <= '\u0489') or (>= '\u1AB0' and <= '\u1AFF')
        or (>= '\u1DC0' and <= '\u1DFF') or (>= '\u20D0' and <= '\u20DC') or (>= '\uFE20' and <= '\uFE2F')
        // The nukta of Indic scripts, Vedic accents, and the gemination marks of Ethiopic.
        or '\u093C' or '\u09BC' or '\u0A3C' or '\u0ABC' or '\u0B3C' or '\u0CBC'
        or (>= '\u0951' and <= '\u0954') or (>= '\u135D' and <= '\u135F');

    /// <summary>The letters that Unicode does not decompose, but that people type as others.</summary>
    private static string? FindPlainSpelling(char letter) => letter switch
    {
        'ł' => "l",
        'ø' => "o",
        'đ' or 'ð' or 'ɗ' or 'ɖ' => "d",
        'ħ' => "h",
        'ı' or 'ɨ' => "i",
        'ŧ' => "t",
        'ŋ' => "n",
        'ɓ' => "b",
        'ƙ' => "k",
        'ə' or 'ɛ' => "e",
        'ɔ' => "o",
        'æ' => "ae",
        'œ' => "oe",
        'þ' => "th",
        'ґ' => "г",
        'ʻ' or 'ʼ' => "'",
        'ٱ' => "ا",
        'ى' or 'ی' => "ي",
        'ک' => "ك",
        'ة' or 'ە' => "ه",
        'ँ' => "ं",
        _ => null,
    };
}

using System.Globalization;
using System.Text;

namespace Vivim.Protocol;

/// <summary>
/// Makes untrusted text safe to print. A terminal interprets some characters as commands that move the cursor, change the window title or
/// reorder letters. This class escapes such characters by code point, e.g. <c>\u{1B}</c>. Names in any script and emoji stay unchanged.
/// </summary>
/// <remarks>
/// Escapes controls (C0 including line breaks and tabs, DEL, C1), format characters (bidi, zero-width, tags), and line and paragraph
/// separators. Also escapes private-use and unassigned code points, lone surrogates, and invisible letters and marks. Zero-width joiners
/// and variation selectors stay where scripts and emoji need them: once, after a visible character that is not an
/// ASCII letter.
/// The tags of a region's flag stay too. The literal text <c>\u{1B}</c> looks like an escape but is harmless.
/// Read the JSON form if you need to distinguish the two.
/// </remarks>
public static class PrintableText
{
    /// <summary>The maximum length of one field in a printed line, in UTF-16 characters.</summary>
    public const int MaxFieldLength = 4_096;

    private const char Ellipsis = '…';

    /// <summary>The flags of England, Scotland and Wales. Other runs of tags could hide a text.</summary>
    private static readonly string[] RegionFlags = [.. ((string[])["gbeng", "gbsct", "gbwls"]).Select(static region =>
        $"🏴{string.Concat(region.Select(static letter => char.ConvertFromUtf32(0xE0000 + letter)))}\U000E007F")];

    private enum Kind
    {
        /// <summary>A character that is printed as its code point.</summary>
        Escaped,

        /// <summary>An ASCII character that no invisible character may attach to.</summary>
        Plain,

        /// <summary>A character that a variation selector or a joiner may follow.</summary>
        Visible,

        VariationSelector,
        Joiner,
    }

    /// <summary>The text on one line, for a terminal or a log.</summary>
    /// <param name="maxLength">
    /// The maximum length of the result in UTF-16 characters, at least 1. A longer result is truncated with an ellipsis.
    /// </param>
    public static string Of(string text, int maxLength = int.MaxValue)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(maxLength, 1);
        return Escape(text, maxLength, Spell);
    }

    /// <summary>
    /// As <see cref="Of"/>, for somebody's words on a row of their own. It also keeps tabs, and the invisible characters
    /// that ordinary writing has: those that allow or forbid a break, shape a letter or mark its direction.
    /// </summary>
    public static string OfProse(string text) => Escape(text, int.MaxValue, Spell, isProse: true);

    /// <summary>
    /// Escapes the unsafe characters in a JSON text with JSON escapes, which preserves its value.
    /// Outside strings, JSON contains only ASCII characters, and line breaks there are kept.
    /// </summary>
    public static string OfJson(string json) => string.Join('\n', json.Split('\n').Select(static line =>
        Escape(line, int.MaxValue, static codePoint => string.Concat(UnitsOf(codePoint).Select(static unit => $"\\u{(int)unit:X4}")))));

    private static string Spell(int codePoint) => $"\\u{{{codePoint:X}}}";

    private static string UnitsOf(int codePoint) => Rune.IsValid(codePoint) ? new Rune(codePoint).ToString() : ((char)codePoint).ToString();

    private static string Escape(string text, int maxLength, Func<int, string> spell, bool isProse = false)
    {
        if (text.Length <= maxLength && !text.AsSpan().ContainsAnyExceptInRange(' ', '~')) return text;
        var printable = new StringBuilder();
        var (previous, cut) = (Kind.Escaped, 0);
        for (var rest = text.AsSpan(); rest.Length > 0;)
        {
            var isWhole = Rune.DecodeFromUtf16(rest, out var rune, out var length) == System.Buffers.OperationStatus.Done;
            previous = isWhole ? KindOf(rune, previous) : Kind.Escaped;
            if (isProse && previous == Kind.Escaped && IsHarmless(rune)) previous = Kind.Plain;
            if (rune.Value == 0x1F3F4) length = Math.Max(length, MeasureRegionFlag(rest));
            if (previous == Kind.Escaped) printable.Append(spell(isWhole ? rune.Value : rest[0]));
            else printable.Append(rest[..length]);
            if (printable.Length > maxLength) return printable.Append(Ellipsis).Remove(cut, printable.Length - 1 - cut).ToString();
            if (printable.Length < maxLength) cut = printable.Length;
            rest = rest[length..];
        }

        return printable.ToString();
    }

    private static int MeasureRegionFlag(ReadOnlySpan<char> text)
    {
        foreach (var flag in RegionFlags)
        {
            if (text.StartsWith(flag)) return flag.Length;
        }

        return 0;
    }

    /// <summary>Embeddings, overrides and isolates are not among these: they reverse whole runs of letters.</summary>
    private static bool IsHarmless(Rune rune) => rune.Value
        is '\t' or 0x00AD or 0x034F or (>= 0x200B and <= 0x200F) or 0x2060 or 0xFEFF
        or (>= 0x0600 and <= 0x0605) or 0x061C or 0x06DD or 0x070F or 0x08E2 or (>= 0x180B and <= 0x180F)
        or (>= 0xFE00 and <= 0xFE0F) or (>= 0xE0100 and <= 0xE01EF)
        // The blocks that new emoji go into, before the runtime knows them.
        or (>= 0x1F000 and <= 0x1FAFF);

    /// <param name="previous">The kind of the preceding character, to which an invisible character attaches.</param>
    private static Kind KindOf(Rune rune, Kind previous) => rune.Value switch
    {
        (>= '0' and <= '9') or '#' or '*' => Kind.Visible,
        >= ' ' and <= '~' => Kind.Plain,
        0x200C or 0x200D => previous is Kind.Visible or Kind.VariationSelector ? Kind.Joiner : Kind.Escaped,
        >= 0xFE00 and <= 0xFE0F => previous == Kind.Visible ? Kind.VariationSelector : Kind.Escaped,
        // Unicode's ignorable letters and marks: Hangul fillers, the grapheme joiner, Khmer and Mongolian marks, plane 14 selectors.
        0x034F or 0x115F or 0x1160 or 0x17B4 or 0x17B5 or (>= 0x180B and <= 0x180F) or 0x3164 or 0xFFA0 or >= 0xE0000 => Kind.Escaped,
        _ => Rune.GetUnicodeCategory(rune) switch
        {
            UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator
                or UnicodeCategory.PrivateUse or UnicodeCategory.Surrogate or UnicodeCategory.OtherNotAssigned => Kind.Escaped,
            _ => Kind.Visible,
        },
    };
}

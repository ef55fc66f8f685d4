using System.Globalization;
using System.Text;
using Spectre.Console;

namespace Vivim.Cli.Output;

/// <summary>
/// Breaks a line into rows that no terminal breaks again. It breaks between words, and never within a character.
/// </summary>
internal static class WordWrap
{
    private const int TabCells = 8;

    /// <summary>Returns at least one row. A word that is longer than a row is split.</summary>
    /// <param name="line">Has no line break, and no control character but tabs.</param>
    public static IEnumerable<string> Split(string line, int width)
    {
        var start = 0;
        var cells = 0;
        var breakAt = 0;
        var cellsAtBreak = 0;
        for (var at = 0; at < line.Length;)
        {
            var length = MeasureElement(line.AsSpan(at), width);
            var needed = CountCells(line.AsSpan(at, length));
            if (IsIdeographic(line[at]))
            {
                breakAt = at;
                cellsAtBreak = cells;
            }

            if (cells + needed > width && at > start)
            {
                var isAtSpace = line[at] == ' ' && length == 1;
                var isAtBreak = !isAtSpace && breakAt > start;
                var end = isAtBreak ? breakAt : at;
                yield return line[start..end].TrimEnd(' ');
                cells = isAtBreak ? cells - cellsAtBreak : 0;
                start = isAtSpace ? ++at : end;
                continue;
            }

            cells += needed;
            at += length;
            if (line[at - 1] is ' ' or '\t' or '\u200B' or '、' or '。' or '，')
            {
                breakAt = at;
                cellsAtBreak = cells;
            }
        }

        if (start < line.Length || line.Length == 0) yield return line[start..];
    }

    /// <summary>A grapheme stays whole, unless somebody has made one as wide as a row.</summary>
    private static int MeasureElement(ReadOnlySpan<char> text, int width)
    {
        var length = StringInfo.GetNextTextElementLength(text);
        if (CountCells(text[..length]) <= width) return length;
        Rune.DecodeFromUtf16(text, out _, out length);
        return length;
    }

    /// <summary>
    /// Counts the most that a terminal may use: they differ on symbols, joined emoji and invisible characters.
    /// </summary>
    private static int CountCells(ReadOnlySpan<char> text)
    {
        var cells = 0;
        foreach (var rune in text.EnumerateRunes())
        {
            cells += rune.Value switch
            {
                '\t' => TabCells,
                < 0x80 => 1,
                _ when Rune.IsLetterOrDigit(rune) => Math.Max(1, rune.ToString().GetCellWidth()),
                _ when Rune.GetUnicodeCategory(rune) is UnicodeCategory.NonSpacingMark or UnicodeCategory.Format => 1,
                _ => 2,
            };
        }

        return cells;
    }

    /// <summary>Chinese and Japanese may break before any letter.</summary>
    private static bool IsIdeographic(char character) =>
        character is >= '\u3041' and <= '\u9FFF' && char.IsLetter(character);
}

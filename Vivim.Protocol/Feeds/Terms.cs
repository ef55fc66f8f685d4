using System.Globalization;
using System.Text;

namespace Vivim.Protocol.Feeds;

/// <summary>A word, an emoji, a currency's symbol, or one character of a script without spaces.</summary>
/// <param name="Text">In folded case.</param>
internal readonly record struct Term(string Text)
{
    /// <summary>The <c>#</c>, <c>@</c>, <c>$</c> or <c>.</c> that begins it, or 0.</summary>
    public char Sign { get; init; }

    /// <summary>Whether it continues a run of characters of a script without spaces.</summary>
    public bool IsJoined { get; init; }

    /// <summary>The words that it is also a use of, such as "mayor" for "mayor's".</summary>
    public string[] OtherForms { get; init; } = [];
}

/// <summary>Splits a text into the terms that <see cref="MutedWords"/> compares.</summary>
internal static class Terms
{
    private const string Apostrophes = "'’ʼ";
    private const string LeadingSigns = "#@$.";

    /// <summary>A shorter piece beside an apostrophe is mostly an article or an ending.</summary>
    private const int MinPieceLength = 3;

    public static List<Term> Split(string text)
    {
        List<Term> terms = [];
        var endOfUnspaced = -1;
        for (var at = 0; at < text.Length;)
        {
            var rune = RuneAt(text, at);
            var end = at + MeasureCharacter(text, at);
            if (IsSpacedLetter(rune) && text[end - 1] != '\u20E3')
            {
                end = FindEndOfWord(text, at);
                terms.Add(CreateWord(text[at..end]) with { Sign = FindSign(text, at) });
            }
            else if (Scripts.IsPartOfWord(rune) && Scripts.IsUnspaced(rune))
            {
                terms.Add(new Term(Scripts.FoldCase(text[at..end])) { IsJoined = at == endOfUnspaced, Sign = FindSign(text, at) });
                endOfUnspaced = end;
            }
            else if (IsSymbol(rune, text.AsSpan(at..end)) && (rune.Value != '$' || !Rune.IsLetter(RuneAt(text, end))))
            {
                terms.Add(new Term(string.Concat(text[at..end].EnumerateRunes().Where(part => !IsVariation(part)))));
            }

            at = end;
        }

        return terms;
    }

    private static Rune RuneAt(string text, int at) => at < text.Length && Rune.TryGetRuneAt(text, at, out var rune) ? rune : default;

    /// <summary>The length of what a reader takes for one character, such as a flag (Unicode UAX 29).</summary>
    private static int MeasureCharacter(string text, int at) =>
        char.IsAscii(text[at]) && (at + 1 == text.Length || char.IsAscii(text[at + 1])) ? 1 : StringInfo.GetNextTextElementLength(text, at);

    private static bool IsSpacedLetter(Rune rune) =>
        Rune.IsLetterOrDigit(rune) && !Scripts.IsUnspaced(rune) && rune.Value is not ('ʼ' or 'ℹ');

    private static bool IsSymbol(Rune first, ReadOnlySpan<char> character) =>
        Scripts.IsEmoji(first) || character[^1] == '\u20E3' || first.Value is '‼' or '⁉' or 'ℹ'
        || Rune.GetUnicodeCategory(first) == UnicodeCategory.CurrencySymbol;

    /// <summary>A skin tone, or the choice between an emoji's looks.</summary>
    private static bool IsVariation(Rune rune) => rune.Value is 0xFE0E or 0xFE0F or (>= 0x1F3FB and <= 0x1F3FF);

    private static int FindEndOfWord(string text, int at)
    {
        while (IsSpacedLetter(RuneAt(text, at)))
        {
            at += MeasureCharacter(text, at);
            var isJoiner = at < text.Length && (text[at] == '\u00AD' || Apostrophes.Contains(text[at]));
            if (isJoiner && IsSpacedLetter(RuneAt(text, at + 1))) at++;
        }

        // The signs of "C++" belong to it, and the one in "a+b" does not.
        var end = at;
        while (end < text.Length && ToAscii(text[end]) is '+' or '#') end++;
        return Rune.IsLetter(RuneAt(text, end)) && (end - at < 2 || !Scripts.IsUnspaced(RuneAt(text, end))) ? at : end;
    }

    private static char FindSign(string text, int start) =>
        start > 0 && LeadingSigns.Contains(ToAscii(text[start - 1]))
        && (start == 1 || !(char.IsLetterOrDigit(text[start - 2]) || text[start - 2] == '.'))
            ? ToAscii(text[start - 1])
            : default;

    private static char ToAscii(char sign) => sign is >= '！' and <= '～' ? (char)(sign - '！' + '!') : sign;

    private static Term CreateWord(string written)
    {
        var word = Fold(written);
        var pieces = written.AsSpan().ContainsAny(Apostrophes) ? written.Split([.. Apostrophes]) : null;
        if (pieces is null) return new Term(word) { OtherForms = [.. Scripts.ListStems(word, isLoose: false)] };

        List<string> forms = [];
        var ending = Fold(pieces[^1]);
        var beforeEnding = word[..word.LastIndexOf('\'')];
        if (ending == "s" || (ending != "t" && beforeEnding.Length >= MinPieceLength)) forms.Add(beforeEnding);
        forms.AddRange(pieces.Skip(1).Where(piece => piece.Length >= MinPieceLength || piece.All(char.IsUpper)).Select(Fold));
        return new Term(word) { OtherForms = [.. forms] };
    }

    private static string Fold(string word) => Ascii.IsValid(word)
        ? word.ToLowerInvariant()
        : string.Concat(Scripts.FoldCase(word).Where(c => !Scripts.IsOptionalPoint(c)).Select(c => Apostrophes.Contains(c) ? '\'' : c));
}

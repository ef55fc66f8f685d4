using System.Text;
using System.Text.RegularExpressions;

namespace Vivim.Agents.Reasoning;

/// <summary>
/// Removes quotes of strangers' texts from what a model says. The log is kept for good, and a deleted post must not
/// live on in it.
/// </summary>
internal sealed partial class QuoteFilter
{
    private const string Mark = "[quote]";

    /// <summary>Fewer words in a row are common by chance.</summary>
    private const int QuoteWords = 4;

    /// <summary>A shorter text, quoted whole, says no more than its topic.</summary>
    private const int MinWords = 2;

    private readonly HashSet<string> phrases = [];

    public QuoteFilter(IEnumerable<string> texts)
    {
        foreach (var text in texts) Add(text);
    }

    /// <summary>In a script without spaces, each character is a word.</summary>
    [GeneratedRegex(@"[\u0E00-\u0EFF\u3040-\u9FFF]|[\w-[\u0E00-\u0EFF\u3040-\u9FFF]]+", RegexOptions.None, 10_000)]
    private static partial Regex Word { get; }

    /// <summary>Adds a text that the model has read.</summary>
    public void Add(string text)
    {
        var words = Word.Matches(text);
        var length = Math.Clamp(words.Count, MinWords, QuoteWords);
        for (var start = 0; start + length <= words.Count; start++) phrases.Add(Join(words, start, length));

        // Names, addresses and phone numbers are short.
        for (var start = 0; start + MinWords <= words.Count; start++)
        {
            if (IsProper(words[start].Value) && IsProper(words[start + 1].Value)) phrases.Add(Join(words, start, MinWords));
        }

        static bool IsProper(string word) => char.IsDigit(word[0]) || (char.IsUpper(word[0]) && word.Any(char.IsLower));
    }

    /// <summary>Replaces each run of quoted words by a mark.</summary>
    public string Apply(string said)
    {
        if (phrases.Count == 0) return said;
        var words = Word.Matches(said);
        var kept = new StringBuilder();
        var position = 0;
        var quotedUpTo = -1;
        for (var start = 0; start < words.Count; start++)
        {
            var length = FindQuote(words, start);
            if (length == 0) continue;
            if (start > quotedUpTo) kept.Append(said, position, words[start].Index - position).Append(Mark);
            quotedUpTo = Math.Max(quotedUpTo, start + length);
            position = words[quotedUpTo - 1].Index + words[quotedUpTo - 1].Length;
        }

        return kept.Append(said, position, said.Length - position).ToString();
    }

    private static string Join(MatchCollection words, int start, int length) =>
        string.Join(' ', Enumerable.Range(start, length).Select(i => words[i].Value)).ToLowerInvariant();

    /// <returns>How many words from a start on are a quote, or 0.</returns>
    private int FindQuote(MatchCollection words, int start)
    {
        for (var length = Math.Min(QuoteWords, words.Count - start); length >= MinWords; length--)
        {
            if (phrases.Contains(Join(words, start, length))) return length;
        }

        return 0;
    }
}

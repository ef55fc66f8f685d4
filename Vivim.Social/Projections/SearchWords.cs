using System.Text;
using System.Text.RegularExpressions;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Keys;
using Vivim.Social.Tables;
using FeedKind = Vivim.Protocol.V1.FeedKind;

namespace Vivim.Social.Projections;

/// <summary>
/// Turns texts and queries into the tokens of the index. Both are first folded by <see cref="SearchFolding"/>.
/// Scripts without spaces become overlapping pairs of characters, and the last character of a run is a token too.
/// So every character begins a token, and a prefix query finds it. An emoji is a token of its own.
/// </summary>
internal static partial class SearchWords
{
    private const string AuthorMark = "from:";
    private const int MaxQueryLength = 2_000;
    private const int MaxQueryWords = 64;
    private const int MaxWordLength = 64;

    /// <summary>Each character of such a script is a token of a phrase, and a long phrase is costly to match.</summary>
    private const int MaxPhraseLength = 16;

    private const int MaxUnspacedLength = 4 * MaxPhraseLength;

    /// <summary>Persian writes the parts of a word with this between them, with a space, or with nothing.</summary>
    private const string NonJoiner = "\u200C";

    /// <summary>Begins the token of an emoji. It is a letter to the index, and folding leaves it in no word.</summary>
    private const char EmojiMark = 'ª';

    /// <summary>People write the same link with and without these parts.</summary>
    [GeneratedRegex(@"\b(?:https?://(?:www\.)?|www\.)(?=\w)", RegexOptions.IgnoreCase, matchTimeoutMilliseconds: 1_000)]
    private static partial Regex LinkStart { get; }

    private enum RunKind
    {
        None,
        Spaced,
        Unspaced,
        Emoji,
    }

    /// <summary>The tokens of a text, with spaces between them.</summary>
    public static string Of(string text)
    {
        var runs = Split(text);
        if (text.Contains(NonJoiner, StringComparison.Ordinal)) runs.AddRange(Split(Separate(text)).Except(runs).ToList());
        var stems = runs.SelectMany(run => Scripts.ListStems(run.Text, isLoose: true)).Distinct();
        return Join([.. runs, .. stems.Select(stem => new Run(stem, RunKind.Spaced))]);
    }

    /// <summary>Reads a query: its words, and the hashtags and the author that it asks for.</summary>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT.</exception>
    public static Feed ParseQuery(string query)
    {
        if (query.Length > MaxQueryLength) throw Refuse($"has at most {MaxQueryLength} characters");
        List<string> words = [];
        SortedSet<string> tags = new(StringComparer.Ordinal);
        Did? author = null;
        foreach (var word in query.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries))
        {
            if (word.StartsWith($"{AuthorMark}did:", StringComparison.Ordinal))
            {
                author = author is null && Did.TryParse(word[AuthorMark.Length..], out var did) && did.Method == DidMethod.Vivim
                    ? did
                    : throw Refuse($"names one author at most, as {AuthorMark} and a whole did:vivim");
                continue;
            }

            var found = Hashtags.Find(word);
            tags.UnionWith(found.Select(TagTable.KeyOf));
            if (found.Count == 0) words.Add(word);
        }

        if (tags.Count > MaxQueryWords) throw Refuse($"has at most {MaxQueryWords} hashtags");
        var text = string.Join(' ', words);
        var needsWords = (tags.Count == 0 && author is null) || Split(text).Count > 0;
        return new Feed(FeedKind.Search, Match: needsWords ? BuildQuery(text, wordSuffix: "") : "")
        {
            Tags = string.Join(' ', tags),
            Author = author,
        };
    }

    /// <summary>The FTS5 query for names that have words with all these beginnings. Null if the text has no word.</summary>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT: the text is too long, or has too many words.</exception>
    public static string? PrefixQueryOf(string text) =>
        text.Length <= MaxQueryLength && Split(text).Count == 0 ? null : BuildQuery(text, wordSuffix: "*");

    private static string Join(List<Run> runs) => string.Join(' ', runs.Select(run => run.Kind == RunKind.Unspaced
        ? string.Join(' ', Pairs(run.Text).Append($"{run.Text.EnumerateRunes().Last()}"))
        : Word(run.Text)));

    /// <summary>Tokens hold only letters and digits, so no syntax of FTS5 gets through.</summary>
    private static string BuildQuery(string text, string wordSuffix)
    {
        if (text.Length > MaxQueryLength) throw Refuse($"has at most {MaxQueryLength} characters");
        text = LinkStart.Replace(text, " ");
        var joined = MatchAll(text, wordSuffix);
        return text.Contains(NonJoiner, StringComparison.Ordinal)
            ? $"({joined}) OR ({MatchAll(Separate(text), wordSuffix)})"
            : joined;
    }

    private static string MatchAll(string text, string wordSuffix)
    {
        var runs = Split(text).Distinct().ToList();
        if (runs.Count == 0) throw Refuse("needs a letter, a digit or an emoji");
        if (runs.Count > MaxQueryWords) throw Refuse($"has at most {MaxQueryWords} words");
        if (runs.Where(run => run.Kind == RunKind.Unspaced).Sum(run => run.Text.EnumerateRunes().Count()) > MaxUnspacedLength)
        {
            throw Refuse($"has at most {MaxUnspacedLength} characters of scripts without spaces");
        }

        return string.Join(' ', runs.SelectMany(run => run.Kind switch
        {
            RunKind.Spaced => [$"\"{Word(run.Text)}\"{wordSuffix}"],
            RunKind.Emoji => [$"\"{run.Text}\""],
            _ when Pairs(run.Text).Any() =>
                Pairs(run.Text).Chunk(MaxPhraseLength - 1).Select(pairs => $"\"{string.Join(' ', pairs)}\""),
            _ => [$"\"{run.Text}\"*"],
        }).Distinct());
    }

    /// <summary>Splits at everything but letters, digits and marks, and where a script without spaces begins or ends.</summary>
    private static List<Run> Split(string text)
    {
        var folded = SearchFolding.Fold(DecodeLinks(text));
        var runs = new List<Run>();
        var kind = RunKind.None;
        var start = 0;
        var at = 0;
        // The added space ends the last run.
        foreach (var rune in $"{folded} ".EnumerateRunes())
        {
            var next = Classify(rune);
            // A flag is two regional indicators.
            var isSecondOfFlag = kind == RunKind.Emoji && at - start == 2 && IsRegional(rune)
                && IsRegional(Rune.GetRuneAt(folded, start));
            if (next != kind || (next == RunKind.Emoji && !isSecondOfFlag))
            {
                if (kind != RunKind.None) runs.Add(CreateRun(folded[start..at], kind));
                start = at;
                kind = next;
            }

            at += rune.Utf16SequenceLength;
        }

        return runs;
    }

    private static Run CreateRun(string text, RunKind kind) => new(
        kind == RunKind.Emoji ? string.Concat(text.EnumerateRunes().Select(rune => $"{EmojiMark}{rune.Value:x}")) : text,
        kind);

    /// <summary>A browser shows the letters of a link, and copies their percent codes.</summary>
    private static string DecodeLinks(string text) => !text.Contains('%', StringComparison.Ordinal)
        ? text
        : string.Join(' ', text.Split(' ', '\n').Select(
            word => word.Contains('/', StringComparison.Ordinal) ? Uri.UnescapeDataString(word) : word));

    private static string Separate(string text) => text.Replace(NonJoiner, " ", StringComparison.Ordinal);

    private static string Word(string run) =>
        run.Length <= MaxWordLength ? run : string.Concat(run.EnumerateRunes().Take(MaxWordLength));

    private static IEnumerable<string> Pairs(string run) =>
        run.EnumerateRunes().Zip(run.EnumerateRunes().Skip(1), (first, second) => $"{first}{second}");

    /// <summary>A skin tone is of no kind, so an emoji is found in all its tones.</summary>
    private static RunKind Classify(Rune rune) =>
        Scripts.IsPartOfWord(rune) ? (Scripts.IsUnspaced(rune) ? RunKind.Unspaced : RunKind.Spaced)
        : Scripts.IsEmoji(rune) ? RunKind.Emoji
        : RunKind.None;

    private static bool IsRegional(Rune rune) => rune.Value is >= 0x1F1E6 and <= 0x1F1FF;

    private static CallRefusedException Refuse(string rule) => ErrorReason.InvalidArgument.Because($"a search {rule}");

    private readonly record struct Run(string Text, RunKind Kind);
}

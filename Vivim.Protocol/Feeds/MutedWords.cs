using Vivim.Protocol.Content;

namespace Vivim.Protocol.Feeds;

/// <summary>
/// Matches one person's muted words (docs/spec/social.md#muted-words). It is stricter than a search: a search that finds
/// too much shows its error, but nobody sees the post that a mute has wrongly hidden.
/// Its user must reference the package ICU4N. Thread-safe.
/// </summary>
public sealed class MutedWords
{
    /// <summary>The most characters of a muted word.</summary>
    public const int MaxLength = 100;

    private readonly HashSet<string> tags = [];

    /// <summary>By their first terms, so that the cost of a text does not grow with their number.</summary>
    private readonly ILookup<string, List<Term>> phrases;

    /// <summary>Prepares words and phrases as their person has typed them.</summary>
    public MutedWords(IEnumerable<string> typed)
    {
        List<List<Term>> all = [];
        foreach (var text in typed)
        {
            if (text is ['#' or '＃', ..] && Hashtags.Parse(text) is { } tag) tags.Add(Scripts.FoldCase(tag));
            else all.Add(Terms.Split(WithoutLinkStart(text)));
        }

        phrases = all.Where(phrase => phrase.Count > 0).ToLookup(phrase => phrase[0].Text);
    }

    /// <summary>Whether a text can be muted: it is one short line with a letter, a digit or an emoji.</summary>
    public static bool IsValid(string text) =>
        text.EnumerateRunes().Count() <= MaxLength && !text.Any(char.IsControl) && Terms.Split(WithoutLinkStart(text)).Count > 0;

    /// <summary>Whether anything that a document shows has a muted word.</summary>
    public bool AreIn(Document document) => document.Tags.Any(IsMutedTag) || document.ListTextsWithAlts().Any(AreIn);

    /// <summary>Whether a text has a muted word.</summary>
    public bool AreIn(string text)
    {
        if (tags.Count > 0 && Hashtags.Find(text).Exists(IsMutedTag)) return true;
        if (phrases.Count == 0) return false;
        var terms = Terms.Split(text);
        for (var start = 0; start < terms.Count; start++)
        {
            if (HasPhraseAt(terms, start, terms[start].Text)) return true;
            foreach (var form in terms[start].OtherForms)
            {
                if (HasPhraseAt(terms, start, form)) return true;
            }
        }

        return false;
    }

    /// <summary>People write the same link with and without these parts.</summary>
    private static string WithoutLinkStart(string text)
    {
        foreach (var start in (string[])["https://", "http://", "www."])
        {
            if (text.StartsWith(start, StringComparison.OrdinalIgnoreCase)) text = text[start.Length..];
        }

        return text;
    }

    private static bool Matches(Term muted, Term written) =>
        (muted.Text == written.Text || written.OtherForms.Contains(muted.Text))
        && (muted.Sign == default || muted.Sign == written.Sign)
        && (!muted.IsJoined || written.IsJoined);

    private bool IsMutedTag(string tag) => tags.Count > 0 && tags.Contains(Scripts.FoldCase(tag));

    private bool HasPhraseAt(List<Term> terms, int start, string first)
    {
        foreach (var phrase in phrases[first])
        {
            var matched = 0;
            while (matched < phrase.Count && start + matched < terms.Count && Matches(phrase[matched], terms[start + matched])) matched++;
            if (matched == phrase.Count) return true;
        }

        return false;
    }
}

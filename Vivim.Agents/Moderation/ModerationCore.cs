namespace Vivim.Agents.Moderation;

/// <summary>A rule that a post breaks. The reason never quotes the post.</summary>
internal sealed record Violation(string Label, string Reason, double Confidence)
{
    /// <summary>Whether the agent may label the post without a person. A count is never certain.</summary>
    public bool IsCertain => Confidence > ModerationCore.Suspected;

    /// <summary>Whether the post's copies break the rule too. They may mention other people, or nobody.</summary>
    public bool CoversCopies { get; init; } = true;
}

/// <summary>The rules of the moderation agent (docs/guides/moderation.md). A limit of 0 turns its rule off.</summary>
internal sealed record ModerationCore
{
    public const string Spam = "spam";
    public const string Abuse = "abuse";
    public const string Prohibited = "prohibited";

    /// <summary>A label that only warns, unless the operator has changed that.</summary>
    public const string Sensitive = "sensitive";

    /// <summary>The confidence of a suspicion. No agent acts on it alone, at any level.</summary>
    public const double Suspected = 0.8;

    private const double ListConfidence = 0.99;

    /// <summary>A reading list says something about each link, and a flood does not.</summary>
    private const int MinWordsPerLink = 3;

    private const int MaxPhraseWords = 12;

    /// <summary>Spares laughter and cheers, such as "ha ha" and "哈哈".</summary>
    private const int MinPhraseLetters = 4;

    /// <summary>Prohibited words and phrases, each with at least one word.</summary>
    public IReadOnlyList<PostText> Terms { get; init; } = [];

    /// <summary>Prohibited domains, in their ASCII form. Each covers its subdomains.</summary>
    public IReadOnlyList<string> Domains { get; init; } = [];

    public int MaxLinks { get; init; }

    public int MaxMentions { get; init; }

    public int MaxRepeats { get; init; }

    /// <summary>Returns the first violation for each label.</summary>
    public List<Violation> Examine(PostText text, int mentions)
    {
        var violations = new List<Violation>();
        if ((FindTerm(text) ?? FindDomain(text)) is { } listed)
            violations.Add(new Violation(Prohibited, listed, ListConfidence));

        // Honest posts exceed the counts too: a list of songs, thanks to a whole team, a cheer.
        if ((FindLinkFlood(text) ?? FindRepetition(text.Words)) is { } flood)
        {
            violations.Add(new Violation(Spam, flood, Suspected));
        }
        else if (FindMentionFlood(mentions) is { } crowd)
        {
            violations.Add(new Violation(Spam, crowd, Suspected) { CoversCopies = false });
        }

        return violations;
    }

    private string? FindTerm(PostText text)
    {
        foreach (var (index, term) in Terms.Index())
        {
            if (text.Words.AsSpan().IndexOf(term.Words) >= 0) return $"contains term {index + 1} of the operator's list";
        }

        return null;
    }

    private string? FindDomain(PostText text)
    {
        if (Domains.Count == 0) return null;
        var hosts = text.FindHosts().Select(host => $".{host}").Distinct().ToList();
        foreach (var (index, domain) in Domains.Index())
        {
            var suffix = $".{domain}";
            if (hosts.Exists(host => host.EndsWith(suffix, StringComparison.Ordinal)))
                return $"names domain {index + 1} of the operator's list";
        }

        return null;
    }

    private string? FindLinkFlood(PostText text)
    {
        var links = text.CountLinks();
        return MaxLinks > 0 && links > MaxLinks && text.CountProseWords() < links * MinWordsPerLink
            ? $"has {links} links and little text; the limit is {MaxLinks}"
            : null;
    }

    private string? FindMentionFlood(int mentions) =>
        MaxMentions > 0 && mentions > MaxMentions ? $"mentions {mentions} people; the limit is {MaxMentions}" : null;

    private string? FindRepetition(string[] words)
    {
        if (MaxRepeats == 0) return null;
        for (var period = 1; period <= MaxPhraseWords; period++)
        {
            var run = 0;
            for (var i = period; i < words.Length; i++)
            {
                run = words[i] == words[i - period] ? run + 1 : 0;
                if (run == period * MaxRepeats && CountLetters(words[(i - period)..i]) >= MinPhraseLetters)
                    return $"repeats a phrase more than {MaxRepeats} times in a row";
            }
        }

        return null;

        static int CountLetters(string[] phrase) => phrase.Distinct().Sum(word => word.Count(char.IsLetter));
    }
}

namespace Vivim.Agents.Moderation.Waves;

/// <summary>
/// The hashes of a text's words and hosts. They differ from process to process, so nobody can aim at them.
/// </summary>
internal sealed class TextSketch
{
    /// <summary>A text without a link needs this many different words. Greetings and thanks have fewer.</summary>
    private const int MinWords = 8;

    private const int MaxFeatures = 256;
    private const double MinOverlap = 0.7;

    /// <summary>A text that has all of another and this many words more quotes it, perhaps to warn of it.</summary>
    private const int MinCommentWords = 2;

    private readonly int[] features;

    /// <summary>Whether different people would hardly write it by chance.</summary>
    private readonly bool isDistinctive;

    public TextSketch(string text)
    {
        var parsed = new PostText(text);
        features =
            [.. parsed.ListFeatures().Select(StringComparer.Ordinal.GetHashCode).Distinct().Order().Take(MaxFeatures)];
        isDistinctive = parsed.CountDistinctWords() >= MinWords || parsed.FindHosts().Any();
    }

    /// <summary>Whether the two have the same words, however few.</summary>
    public bool IsSameAs(TextSketch other) => features.Length > 0 && features.AsSpan().SequenceEqual(other.features);

    /// <summary>Whether two distinctive texts have most of their words in common, by the Jaccard index.</summary>
    public bool IsCopyOf(TextSketch other)
    {
        if (!isDistinctive || !other.isDistinctive) return false;
        var shared = features.Count(feature => Array.BinarySearch(other.features, feature) >= 0);
        var all = features.Length + other.features.Length - shared;
        var isQuote = shared == Math.Min(features.Length, other.features.Length) && all - shared >= MinCommentWords;
        return shared > 0 && shared >= MinOverlap * all && !isQuote;
    }

    /// <summary>
    /// Whether a label for one text would fit the other. In abuse, one other word can make a text harmless.
    /// </summary>
    public bool Matches(TextSketch other, string label) =>
        IsSameAs(other) || (label == ModerationCore.Spam && IsCopyOf(other));
}

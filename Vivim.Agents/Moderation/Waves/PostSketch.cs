using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Social.Tables;

namespace Vivim.Agents.Moderation.Waves;

/// <summary>What the search for waves keeps of a post, in memory only.</summary>
/// <param name="Addressed">The other people whom it answers or mentions.</param>
/// <param name="Features">Sorted hashes of its words and links. Empty if many people could write the same by chance.</param>
internal sealed record PostSketch(
    Hash256 Id, EventCursor Created, long TimeMs, Did Author, IReadOnlyList<Did> Addressed, int[] Features)
{
    /// <summary>A text without a link needs this many different words. Greetings and thanks have fewer.</summary>
    private const int MinWords = 8;

    private const int MaxFeatures = 256;
    private const double MinOverlap = 0.7;

    /// <summary>Whether it only goes on with its author's own thread.</summary>
    public bool IsContinuation { get; init; }

    public static PostSketch Of(IndexedPost post)
    {
        var record = post.Record;
        var addressed = record.ReplyTo is { } parent ? record.Mentions.Append(parent.Author) : record.Mentions;
        List<Did> others = [.. addressed.Distinct().Where(person => person != record.Author)];
        return new PostSketch(post.Id, record.Created, record.TimeMs, record.Author, others, Hash(post.JoinTexts()))
        {
            IsContinuation = record.ReplyTo is not null && others.Count == 0,
        };
    }

    /// <summary>Computes <see cref="Features"/>. The hashes differ from process to process, so nobody can aim at them.</summary>
    public static int[] Hash(string text)
    {
        var parsed = new PostText(text);
        int[] hashes = [.. parsed.ListFeatures().Select(StringComparer.Ordinal.GetHashCode).Distinct().Order().Take(MaxFeatures)];
        return hashes.Length >= MinWords || parsed.CountLinks() > 0 ? hashes : [];
    }

    /// <summary>Whether the two have most of their words and links in common, by the Jaccard index.</summary>
    public bool IsCopyOf(PostSketch other)
    {
        var shared = Features.Count(feature => Array.BinarySearch(other.Features, feature) >= 0);
        return shared > 0 && shared >= MinOverlap * (Features.Length + other.Features.Length - shared);
    }
}

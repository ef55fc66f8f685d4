namespace Vivim.Agents.Moderation.Waves;

/// <summary>Posts that are suspect together.</summary>
/// <param name="Earlier">Those before the post that has made them a wave, oldest first.</param>
internal sealed record Wave(string Reason, IReadOnlyList<PostSketch> Earlier);

/// <summary>
/// Finds waves among recent posts, in any language (docs/guides/moderation.md#waves). A limit of 0 turns its rule off.
/// </summary>
internal sealed record WaveCore(int MinCopies, int MinBurst)
{
    private const long BurstMs = 10 * TimeSpan.MillisecondsPerMinute;

    /// <summary>A burst that addresses few people needs this many times the posts.</summary>
    private const int PostsPerAddressee = 2;

    /// <param name="recent">The posts of the hour before this one.</param>
    public Wave? FindCopies(PostSketch post, IEnumerable<PostSketch> recent)
    {
        var copies = recent.Where(one => post.Text.IsCopyOf(one.Text)).ToList();
        if (MinCopies == 0 || copies.Count == 0 || copies.Count + 1 < MinCopies) return null;
        var authors = copies.Append(post).DistinctBy(one => one.Author).Count();
        var by = authors == 1 ? "one account" : $"{authors} accounts";
        return new Wave($"{copies.Count + 1} near-copies within an hour, by {by}", copies);
    }

    /// <summary>Finds a burst of the post's author, who must be new.</summary>
    public Wave? FindBurst(PostSketch post, IEnumerable<PostSketch> recent)
    {
        if (MinBurst == 0 || post.IsContinuation) return null;
        var own = recent
            .Where(one => one.Author == post.Author && !one.IsContinuation && post.TimeMs - one.TimeMs <= BurstMs)
            .ToList();
        var addressed = own.Append(post).SelectMany(one => one.Addressed).Distinct().Count();
        if (own.Count > 0 && addressed >= MinBurst)
        {
            return new Wave($"a new account has addressed {addressed} people within ten minutes", own);
        }

        return own.Count + 1 >= PostsPerAddressee * MinBurst
            ? new Wave($"a new account has made {own.Count + 1} posts within ten minutes", own)
            : null;
    }
}

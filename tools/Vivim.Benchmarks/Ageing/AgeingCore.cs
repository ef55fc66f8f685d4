namespace Vivim.Benchmarks.Ageing;

/// <summary>What the load has made that a node keeps for good, so far.</summary>
/// <param name="Visits">Each opening of the app creates a circle.</param>
internal sealed record KeptData(long People, long Visits, long Follows, long Posts, long Reactions, long Anchors)
{
    /// <summary>The most keys that all this adds to the state.</summary>
    public long Keys => (4 * People) + Follows + (2 * Posts) + Reactions + Anchors;
}

/// <summary>A node's figures at one time, by name. A table's name is <c>FILE/TABLE</c>.</summary>
internal sealed record AgeingSample(int Second, KeptData Kept, Dictionary<string, long> Figures);

/// <summary>How one figure has changed after the warm-up, and how much it may.</summary>
internal sealed record Trend(string Name, long Early, long Late, long AllowedGrowth)
{
    public bool Leaks => Late - Early > AllowedGrowth;
}

/// <summary>Finds the figures that grow with time, and not with kept data (docs/internals/testing.md#ageing).</summary>
internal static class AgeingCore
{
    public const string Heap = "live heap";
    public const string Resident = "resident memory";
    public const string Handles = "handles";
    public const string Actors = "actors";
    public const string Disk = "data folder";

    /// <summary>The share of the run in which retention times pass for the first time, and rings and caches fill.</summary>
    private const double WarmUp = 0.4;

    /// <summary>Compares the floors of the first and the last third of the samples after the warm-up.</summary>
    public static List<Trend> FindTrends(IReadOnlyList<AgeingSample> samples)
    {
        var settled = samples.Skip((int)(samples.Count * WarmUp)).ToList();
        var early = settled[..(settled.Count / 3)];
        var late = settled[^(settled.Count / 3)..];
        return [.. samples[^1].Figures.Keys.Order(StringComparer.Ordinal).Select(FindTrend)];

        Trend FindTrend(string name)
        {
            var before = FindFloor(early, sample => sample.Figures.GetValueOrDefault(name));
            var after = FindFloor(late, sample => sample.Figures.GetValueOrDefault(name));
            var keptBefore = FindFloor(early, sample => Explain(name, sample.Kept));
            var keptAfter = FindFloor(late, sample => Explain(name, sample.Kept));
            return new Trend(name, before, after, keptAfter - keptBefore + GetNoise(name, Math.Max(0, before - keptBefore)));
        }
    }

    /// <summary>Returns how much of a figure the kept data explains. One that is not named here must level off.</summary>
    private static long Explain(string name, KeptData kept) => name switch
    {
        Heap => 400 * kept.Keys,
        Resident or Disk => 2_000 * kept.Keys,
        "state/state" => kept.Keys,
        "messages/mailbox" or "messages/circle_route" or "residents/resident" => kept.People,
        "messages/circle" or "messages/circle_entry" or "messages/circle_member" => kept.Visits,
        "messages/circle_roster" or "messages/circle_source" => kept.Visits,
        "content/block" or "content/claim" or "content/file" => kept.Posts,
        "feeds/post" or "feeds/document" or "feeds/document_digest" or "feeds/search_content" => kept.Posts,
        "feeds/search_data" or "feeds/search_idx" => kept.Posts,
        "feeds/name" => kept.People + kept.Posts,
        "feeds/follow" => kept.Follows,
        "feeds/reaction" => kept.Reactions,
        "feeds/notification" => kept.Follows + kept.Reactions,
        _ => 0,
    };

    /// <summary>What leaks from the start grows by four fifths between the two floors, far beyond these.</summary>
    /// <param name="level">The part of the figure that no kept data explains.</param>
    private static long GetNoise(string name, long level) => name switch
    {
        Heap => 3 << 20,
        Resident or Disk => level / 8,
        Handles or Actors => 20 + (level / 20),

        // Each entity trims its journal after some hundred events, at its own pace.
        _ when name.StartsWith("journal-", StringComparison.Ordinal) => 400,
        _ => 20 + (level / 4),
    };

    /// <summary>The lower quartile, on which a journal's saw teeth and a running backup have little effect.</summary>
    private static long FindFloor(List<AgeingSample> samples, Func<AgeingSample, long> read) =>
        samples.Select(read).Order().ElementAt(samples.Count / 4);
}

namespace Vivim.Chain.Disks;

/// <summary>The bytes of each part at one time.</summary>
internal sealed record StorageSample(long AtMs, Dictionary<string, long> Bytes);

/// <summary>How fast a part grows, and how much more it can.</summary>
/// <param name="RoomBytes">Null if nothing stops it.</param>
internal readonly record struct Growth(double BytesPerDay, long? RoomBytes);

/// <summary>Estimates growth from samples, and when it fills a disk (docs/operations/storage.md).</summary>
internal static class GrowthCore
{
    /// <summary>In a shorter time, the files that a starting node creates would look like growth.</summary>
    public const long MinObservedMs = 10 * TimeSpan.MillisecondsPerMinute;

    /// <summary>A week has busy and quiet days, and several backups.</summary>
    private const long WindowMs = 7 * TimeSpan.MillisecondsPerDay;

    private const int MaxSamples = 128;

    /// <summary>Beyond this, a forecast says nothing.</summary>
    private const double HorizonDays = 3_650;

    /// <summary>Adds a sample, and thins the others out evenly. Samples from a clock that was ahead are dropped.</summary>
    public static List<StorageSample> Add(IEnumerable<StorageSample> samples, StorageSample latest)
    {
        List<StorageSample> kept =
            [.. samples.Where(one => one.AtMs < latest.AtMs && one.AtMs >= latest.AtMs - WindowMs), latest];
        while (kept.Count > MaxSamples)
        {
            kept.RemoveAt(Enumerable.Range(1, kept.Count - 2).MinBy(i => kept[i + 1].AtMs - kept[i - 1].AtMs));
        }

        return kept;
    }

    /// <summary>
    /// Returns the median slope of the pairs of samples that are far apart, or null if there are none. So a journal's
    /// saw teeth or a passing file make no trend, while one upload a day does.
    /// </summary>
    public static double? EstimateBytesPerDay(IReadOnlyList<StorageSample> samples, string part)
    {
        var known = samples.Where(sample => sample.Bytes.ContainsKey(part)).ToList();
        if (known.Count == 0 || known[^1].AtMs - known[0].AtMs < MinObservedMs) return null;
        var minDistanceMs = (known[^1].AtMs - known[0].AtMs) / 4;
        var slopes = (
            from earlier in known
            from later in known
            where later.AtMs - earlier.AtMs >= minDistanceMs
            select (double)(later.Bytes[part] - earlier.Bytes[part]) / (later.AtMs - earlier.AtMs)).Order().ToList();
        return slopes[slopes.Count / 2] * TimeSpan.MillisecondsPerDay;
    }

    /// <summary>Returns when parts will have added so many bytes together, or null if not within ten years.</summary>
    public static TimeSpan? Forecast(long bytes, IEnumerable<Growth> parts)
    {
        if (bytes <= 0) return TimeSpan.Zero;

        // What shrinks now cannot do so for long, so it is not counted on.
        var growing = parts.Where(part => part.BytesPerDay > 0).OrderBy(GetDaysToLimit).ToList();
        var rate = growing.Sum(part => part.BytesPerDay);
        double left = bytes;
        foreach (var part in growing)
        {
            var days = left / rate;
            if (days <= GetDaysToLimit(part)) return days <= HorizonDays ? TimeSpan.FromDays(days) : null;
            left -= part.RoomBytes ?? 0;
            rate -= part.BytesPerDay;
        }

        return null;
    }

    private static double GetDaysToLimit(Growth part) => part.RoomBytes / part.BytesPerDay ?? double.PositiveInfinity;
}

using Vivim.Chain.Disks;

namespace Vivim.Tests.Chain.Disks;

public sealed class GrowthCoreTests
{
    private const long Minute = TimeSpan.MillisecondsPerMinute;
    private const long Day = TimeSpan.MillisecondsPerDay;

    [Fact]
    public void The_first_minutes_give_no_rate_and_the_files_of_a_start_make_none()
    {
        Assert.Null(GrowthCore.EstimateBytesPerDay(Record(9, minute => minute), "part"));
        Assert.Equal(0, GrowthCore.EstimateBytesPerDay(Record(10, minute => minute == 0 ? 0 : 50_000_000), "part"));
    }

    [Fact]
    public void A_daily_upload_is_a_trend_and_a_journal_that_trims_itself_is_none()
    {
        var uploads = Record(10 * 1_440, minute => minute / 1_440 * 1_000_000);
        var journal = Record(10 * 1_440, minute => minute % 97 * 1_000_000);

        Assert.InRange(GrowthCore.EstimateBytesPerDay(uploads, "part")!.Value, 900_000, 1_100_000);
        Assert.InRange(GrowthCore.EstimateBytesPerDay(journal, "part")!.Value, -3_000_000, 3_000_000);
        Assert.Equal(128, uploads.Count);
        Assert.InRange(uploads[^1].AtMs - uploads[0].AtMs, 6 * Day, 7 * Day);
    }

    [Fact]
    public void Samples_of_a_clock_that_was_ahead_are_dropped() =>
        Assert.Equal([0, Minute, Minute + 1], GrowthCore.Add(Record(20, _ => 0), new(Minute + 1, [])).Select(one => one.AtMs));

    [Theory]
    [InlineData(0, null, 0.0)]
    [InlineData(1_000, null, 10.0)]
    [InlineData(1_000, 2_000L, 10.0)]
    [InlineData(1_000, 180L, 82.0)]
    [InlineData(1_000, 0L, 100.0)]
    [InlineData(1_000_000, 180L, null)]
    public void A_part_counts_until_it_reaches_its_limit(long free, long? room, double? days) =>
        Assert.Equal(days, GrowthCore.Forecast(free, [new(10, null), new(90, room), new(-50, null)])?.TotalDays);

    [Fact]
    public void Bounded_parts_that_fit_never_fill_the_disk() => Assert.Null(GrowthCore.Forecast(1_000, [new(90, 500), new(0, null)]));

    private static List<StorageSample> Record(int minutes, Func<long, long> size) => Enumerable.Range(0, minutes + 1).Aggregate(
        new List<StorageSample>(), (samples, minute) => GrowthCore.Add(samples, new(minute * Minute, new() { ["part"] = size(minute) })));
}

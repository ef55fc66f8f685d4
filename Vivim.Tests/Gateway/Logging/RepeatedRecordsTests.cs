using Microsoft.Extensions.Logging;
using Vivim.Gateway.Logging;

namespace Vivim.Tests.Gateway.Logging;

/// <summary>What repeats itself is counted, in bounded memory.</summary>
public sealed class RepeatedRecordsTests
{
    private static readonly LogKind Refused = new("Journal", LogLevel.Error, "event {Number} is refused", "SqliteException");

    private readonly RepeatedRecords repeated = new();

    [Fact]
    public void The_first_record_with_an_exception_is_written_and_the_others_are_counted_each_minute()
    {
        Assert.True(repeated.Admit(Refused, "event 0 is refused", At(0)));
        for (var i = 1; i <= 1_204; i++) Assert.False(repeated.Admit(Refused, $"event {i} is refused", At(1)));
        Assert.True(repeated.Admit(Refused with { Failure = "IOException" }, "", At(1)));
        Assert.True(repeated.Admit(Refused with { Category = "Pool" }, "", At(1)));

        Assert.Empty(repeated.TakeDue(At(59)));
        Assert.Equal(
            new RepeatedRecord(Refused, 1_204, "event 1204 is refused", TimeSpan.FromSeconds(60)), Assert.Single(repeated.TakeDue(At(60))));
        Assert.False(repeated.Admit(Refused, "again", At(61)));
        Assert.Equal(1, Assert.Single(repeated.TakeDue(At(120))).Count);
    }

    [Fact]
    public void A_kind_that_has_not_come_for_a_minute_is_written_whole_again()
    {
        Assert.True(repeated.Admit(Refused, "", At(0)));
        Assert.Empty(repeated.TakeDue(At(60)));
        Assert.True(repeated.Admit(Refused, "", At(61)));
    }

    [Fact]
    public void Of_records_without_an_exception_ten_are_written()
    {
        var plain = Refused with { Failure = "" };
        Assert.Equal(RepeatedRecords.PlainRecords, Enumerable.Range(0, 100).Count(_ => repeated.Admit(plain, "", At(0))));
        Assert.Equal(90, Assert.Single(repeated.TakeAll(At(1))).Count);
    }

    [Fact]
    public void However_many_kinds_there_are_few_are_written_and_kept()
    {
        var written = Enumerable.Range(0, 100_000).Count(i => repeated.Admit(Refused with { Template = $"{i}" }, "", At(0)));

        Assert.InRange(written, RepeatedRecords.MaxKinds, RepeatedRecords.MaxKinds + RepeatedRecords.PlainRecords);
        Assert.Equal(100_000 - written, Assert.Single(repeated.TakeAll(At(1))).Count);
    }

    [Fact]
    public void Every_logger_of_the_node_writes_the_counts_in_place_of_what_repeats_itself()
    {
        var time = new FakeTimeProvider();
        using var book = new LogLines();
        using (var factory = new SparingLoggerFactory(LoggerFactory.Create(logging => logging.AddProvider(book)), time))
        {
            foreach (var i in Enumerable.Range(0, 51))
                factory.CreateLogger("Pool").LogError(new InvalidOperationException(), "event {Number} is refused", i);
            foreach (var i in Enumerable.Range(0, 51)) factory.CreateLogger("Pool").LogInformation("event {Number} is taken", i);
        }

        Assert.Equal(53, book.Written.Count);
        Assert.Equal("event 0 is refused", book.Written[0]);
        Assert.Equal("50 times more in the last 0 s: event 50 is refused", book.Written[^1]);
    }

    private static TimeSpan At(int seconds) => TimeSpan.FromSeconds(seconds);
}

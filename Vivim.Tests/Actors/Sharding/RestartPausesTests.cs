using Vivim.Actors.Sharding;

namespace Vivim.Tests.Actors.Sharding;

/// <summary>An entity that fails again and again waits longer each time, up to a bound.</summary>
public sealed class RestartPausesTests
{
    [Fact]
    public void Pauses_grow_with_every_failure_in_a_row_and_a_life_without_one_ends_that()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UnixEpoch);
        var pauses = new RestartPauses(time);
        Assert.Equal(TimeSpan.Zero, pauses.Left("pool-1"));
        foreach (var seconds in new[] { 0, 1, 2, 4, 5, 5, 5 })
        {
            pauses.Failed("pool-1", "disk full");
            Assert.Equal(TimeSpan.FromSeconds(seconds), pauses.Left("pool-1"));
            Assert.Equal(TimeSpan.Zero, pauses.Left("pool-2"));
            time.Advance(TimeSpan.FromSeconds(seconds));
            Assert.Equal(TimeSpan.Zero, pauses.Left("pool-1"));
        }

        time.Advance(TimeSpan.FromSeconds(61));
        pauses.Failed("pool-1", "disk full");
        Assert.Equal(TimeSpan.Zero, pauses.Left("pool-1"));
    }

    [Fact]
    public void Three_failures_in_a_row_are_a_loop_until_the_entity_has_run_for_a_minute()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UnixEpoch);
        var pauses = new RestartPauses(time);
        pauses.Failed("pool-1", "timeout");
        pauses.Failed("pool-1", "timeout");
        Assert.Null(pauses.DescribeLoop("pool-1"));
        pauses.Failed("pool-1", "disk full");
        Assert.Equal("it has failed 3 times in a row: disk full", pauses.DescribeLoop("pool-1"));
        Assert.Null(pauses.DescribeLoop("pool-2"));
        time.Advance(TimeSpan.FromSeconds(61));
        Assert.Null(pauses.DescribeLoop("pool-1"));
    }
}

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
            pauses.Failed("pool-1");
            Assert.Equal(TimeSpan.FromSeconds(seconds), pauses.Left("pool-1"));
            Assert.Equal(TimeSpan.Zero, pauses.Left("pool-2"));
            time.Advance(TimeSpan.FromSeconds(seconds));
            Assert.Equal(TimeSpan.Zero, pauses.Left("pool-1"));
        }

        time.Advance(TimeSpan.FromSeconds(61));
        pauses.Failed("pool-1");
        Assert.Equal(TimeSpan.Zero, pauses.Left("pool-1"));
    }
}

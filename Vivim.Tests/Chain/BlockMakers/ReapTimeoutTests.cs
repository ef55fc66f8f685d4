using Vivim.Chain.BlockMakers;

namespace Vivim.Tests.Chain.BlockMakers;

public sealed class ReapTimeoutTests
{
    [Theory]
    [InlineData(10, 400, 100)]
    [InlineData(150, 400, 300)]
    [InlineData(900, 400, 400)]
    [InlineData(900, 50, 100)]
    public void It_is_twice_the_slowest_answer_within_its_bounds_for_one_block(int slowest, int longest, int expected)
    {
        var timeout = new ReapTimeout(TimeSpan.FromMilliseconds(100), TimeSpan.FromMilliseconds(longest));
        timeout.Observe(TimeSpan.FromMilliseconds(slowest));
        timeout.Observe(TimeSpan.FromMilliseconds(1));
        Assert.Equal(expected, timeout.Next().TotalMilliseconds);
        Assert.Equal(100, timeout.Next().TotalMilliseconds);
    }
}

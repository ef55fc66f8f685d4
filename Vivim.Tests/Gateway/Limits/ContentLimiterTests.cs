using System.Net;
using Vivim.Gateway.Limits;

namespace Vivim.Tests.Gateway.Limits;

public sealed class ContentLimiterTests
{
    private const long Held = 2 << 20;

    [Theory]
    [InlineData(40, false)]
    [InlineData(60, true)]
    public async Task Slow_transfers_are_ended_only_while_memory_is_scarce_and_a_fast_one_never(int addresses, bool isScarce)
    {
        var (clock, ended, transfers) = (new VirtualTime(), new List<int>(), new List<ContentLimiter.Transfer>());
        using var tally = new LimitTally();
        var limiter = new ContentLimiter(TestSettings.Of().Limits, tally, clock);
        foreach (var number in Enumerable.Range(0, addresses))
            transfers.Add(await limiter.Take(Address(number), Held, () => ended.Add(number), default));
        var newcomer = limiter.Take(Address(200), Held, () => { }, default);
        Assert.Equal(isScarce, !newcomer.IsCompleted);

        for (var second = 0; second < 4; second++)
        {
            clock.Advance(TimeSpan.FromSeconds(1));
            transfers[0].Moved(Held / 2);
            foreach (var trickle in transfers.Skip(1)) trickle.Moved(1);
        }

        limiter.Sweep();
        ended.ForEach(number => transfers[number].Dispose());

        Assert.Equal(isScarce ? 12 : 0, ended.Count);
        Assert.DoesNotContain(0, ended);
        await newcomer.WaitAsync(TimeSpan.FromSeconds(30));
    }

    private static CallerAddress Address(int number) => CallerAddress.Of(IPAddress.Parse($"192.0.2.{number}"));
}

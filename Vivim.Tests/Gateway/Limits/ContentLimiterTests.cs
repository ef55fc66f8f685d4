using System.Net;
using Vivim.Gateway.Limits;

namespace Vivim.Tests.Gateway.Limits;

public sealed class ContentLimiterTests
{
    private const long Held = 2 << 20;

    private readonly FakeTimeProvider clock = new();
    private readonly List<int> ended = [];

    /// <summary>Sixty transfers fill the memory. Address 0 has two of them, and each other address has one.</summary>
    [Theory]
    [InlineData(200, 1, true)]
    [InlineData(200, Held / 2, false)]
    [InlineData(7, 1, false)]
    public async Task Only_a_slow_transfer_makes_room_and_only_for_an_address_without_one(int waiter, long bytesPerSecond, bool makesRoom)
    {
        using var tally = new LimitTally();
        var limiter = new ContentLimiter(TestSettings.Of().Limits with { MaxContentBytesInFlight = 64 * Held }, tally, clock);
        var transfers = new List<ContentLimiter.Transfer>();
        foreach (var address in Enumerable.Range(0, 59).Prepend(0))
            transfers.Add(await limiter.Take(Address(address), Held, () => ended.Add(address), default));
        var waiting = limiter.Take(Address(waiter), Held, () => { }, default);
        for (var second = 0; second < 4; second++)
        {
            clock.Advance(TimeSpan.FromSeconds(1));
            transfers.ForEach(transfer => transfer.Moved(transfer.Address == Address(0) ? 2 * bytesPerSecond : bytesPerSecond));
        }

        limiter.Sweep();

        Assert.False(waiting.IsCompleted);
        Assert.Equal(makesRoom ? [0] : [], ended);
        if (!makesRoom) return;
        transfers[0].Dispose();
        await waiting.WaitAsync(TimeSpan.FromSeconds(30));
    }

    private static CallerAddress Address(int number) => CallerAddress.Of(IPAddress.Parse($"192.0.2.{number}"));
}

using Vivim.Social.Content;

namespace Vivim.Tests.Social.Content;

public sealed class KeyedLimiterTests
{
    [Fact]
    public async Task A_keys_backlog_waits_in_order_and_holds_up_no_other_key()
    {
        using var limiter = new KeyedLimiter(perKey: 1, inAll: 2, waitingPerKey: 2);
        var running = limiter.TryTake("a")!;
        var second = limiter.Take("a", default);
        var third = limiter.Take("a", default);

        Assert.Null(await limiter.Take("a", default));
        Assert.NotNull(limiter.TryTake("b"));
        Assert.Null(limiter.TryTake("c"));

        running.Dispose();
        var turn = await second;
        Assert.False(third.IsCompleted);
        turn!.Dispose();
        Assert.NotNull(await third);
    }

    [Fact]
    public async Task A_full_waiting_room_refuses_only_work_that_would_wait()
    {
        using var limiter = new KeyedLimiter(perKey: 1, inAll: 2, waitingPerKey: 8, waitingInAll: 1);
        using var running = limiter.TryTake("a");
        _ = limiter.Take("a", default);

        Assert.Null(await limiter.Take("a", default));
        Assert.NotNull(await limiter.Take("b", default));
        Assert.Null(await limiter.Take("c", default));
    }

    [Fact]
    public async Task Cancelled_work_frees_its_key_and_its_place()
    {
        using var limiter = new KeyedLimiter(perKey: 1, inAll: 1, waitingPerKey: 1, waitingInAll: 1);
        using var stop = new CancellationTokenSource();
        var running = limiter.TryTake("a")!;
        var cancelled = limiter.Take("b", stop.Token);

        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        var next = limiter.Take("b", default);
        running.Dispose();
        Assert.NotNull(await next);
    }
}

using Vivim.Social.WebPush.Alerts;
using Vivim.Social.WebPush.Delivery;
using Vivim.Social.WebPush.Subscriptions;

namespace Vivim.Tests.Social.WebPush;

public sealed class PushQueueTests
{
    private readonly PushQueue queue = new();

    [Fact]
    public void A_burst_becomes_one_push_at_once_and_its_last_after_the_pause()
    {
        queue.TryAdd(Push("chat", timeMs: 1), 0);
        var first = Assert.Single(queue.Take(0));
        for (var timeMs = 2; timeMs <= 50; timeMs++) queue.TryAdd(Push("chat", timeMs), timeMs);
        Assert.Empty(queue.Take(50));
        queue.Finish(first, nextMs: 2_000);

        Assert.Empty(queue.Take(1_999));
        var last = Assert.Single(queue.Take(2_000));
        queue.Finish(last, nextMs: 4_000);

        Assert.Equal(50, last.Alert.TimeMs);
        Assert.Empty(queue.Take(4_000));
        Assert.Null(queue.NextDueMs);
        Assert.Equal(0, queue.Backlog);
    }

    [Fact]
    public void A_newer_push_takes_over_a_retry_with_its_pause_and_its_failures()
    {
        queue.TryAdd(Push("chat", timeMs: 1), 0);
        queue.Retry(Assert.Single(queue.Take(0)), atMs: 1_000);
        queue.TryAdd(Push("chat", timeMs: 2), 2);
        queue.TryAdd(Push("other chat", timeMs: 3), 3);

        Assert.Equal(3, Assert.Single(queue.Take(999)).Alert.TimeMs);
        var retried = Assert.Single(queue.Take(1_000));

        Assert.Equal(2, retried.Alert.TimeMs);
        Assert.Equal(1, retried.Failures);
        Assert.Equal(2, queue.Backlog);
    }

    [Fact]
    public void It_bounds_what_waits_and_what_is_under_way()
    {
        for (var chat = 0; chat < PushQueue.MaxSlots; chat++) Assert.True(queue.TryAdd(Push($"{chat}", 1), 0));

        Assert.False(queue.TryAdd(Push("one more", 1), 0));
        Assert.True(queue.TryAdd(Push("0", 2), 0));
        var taken = queue.Take(0);
        Assert.Equal(PushQueue.MaxSending, taken.Count);
        Assert.Null(queue.NextDueMs);
        queue.Finish(taken[0], nextMs: 1);
        Assert.Single(queue.Take(0));
    }

    private static PendingPush Push(string chat, long timeMs) => new(
        new Subscription("person", "key", "endpoint") { P256dh = [], Auth = [], Site = "", Height = 0 },
        new Alert(AlertKind.Message, timeMs) { Chat = chat });
}

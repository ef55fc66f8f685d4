using Vivim.Social.WebPush.Alerts;
using Vivim.Social.WebPush.Subscriptions;

namespace Vivim.Social.WebPush.Delivery;

/// <summary>An alert on its way to one browser.</summary>
/// <param name="Failures">The attempts of its topic that have failed in a row.</param>
internal sealed record PendingPush(Subscription Subscription, Alert Alert, int Failures = 0);

/// <summary>
/// Orders the pushes for one push service. A browser has one slot for each topic, so a burst of messages becomes one
/// push at once and one after a pause, and an outage piles up nothing. It has no clock, and is not thread-safe.
/// </summary>
internal sealed class PushQueue
{
    /// <summary>The most pushes that are under way at once.</summary>
    public const int MaxSending = 16;

    /// <summary>About 60 MB.</summary>
    public const int MaxSlots = 50_000;

    /// <summary>What waits in each slot. One that is empty still holds back its topic's next push.</summary>
    private readonly Dictionary<Slot, PendingPush?> slots = [];

    /// <summary>The slots that are not sending, by the time at which they may.</summary>
    private readonly PriorityQueue<Slot, long> resting = new();

    private int sending;

    /// <summary>The pushes that wait or are under way.</summary>
    public int Backlog { get; private set; }

    /// <summary>When <see cref="Take"/> may have something, or null if that takes another call.</summary>
    public long? NextDueMs => sending < MaxSending && resting.TryPeek(out _, out var dueMs) ? dueMs : null;

    /// <summary>Adds a push, in place of a waiting one of its topic.</summary>
    /// <returns>False if the queue is full.</returns>
    public bool TryAdd(PendingPush push, long nowMs)
    {
        var slot = Slot.Of(push);
        if (!slots.TryGetValue(slot, out var waiting))
        {
            if (slots.Count >= MaxSlots) return false;
            resting.Enqueue(slot, nowMs);
        }

        if (waiting is null) Backlog++;
        slots[slot] = push with { Failures = waiting?.Failures ?? 0 };
        return true;
    }

    /// <summary>Takes the pushes that are due. Each must be passed to <see cref="Finish"/> or <see cref="Retry"/>.</summary>
    public List<PendingPush> Take(long nowMs)
    {
        List<PendingPush> due = [];
        while (NextDueMs <= nowMs)
        {
            var slot = resting.Dequeue();
            if (slots[slot] is not { } push)
            {
                slots.Remove(slot);
                continue;
            }

            slots[slot] = null;
            sending++;
            due.Add(push);
        }

        return due;
    }

    /// <summary>Ends a push, and lets the next one of its topic go at a time.</summary>
    public void Finish(PendingPush push, long nextMs)
    {
        sending--;
        Backlog--;
        resting.Enqueue(Slot.Of(push), nextMs);
    }

    /// <summary>Tries a push again at a time, or a newer one of its topic.</summary>
    public void Retry(PendingPush push, long atMs)
    {
        Finish(push, atMs);
        var slot = Slot.Of(push);
        var newer = slots[slot];
        if (newer is null) Backlog++;
        slots[slot] = (newer ?? push) with { Failures = push.Failures + 1 };
    }

    private readonly record struct Slot(string Key, string Topic)
    {
        public static Slot Of(PendingPush push) => new(push.Subscription.Key, push.Alert.Topic);
    }
}

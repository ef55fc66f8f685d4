using System.Collections.Concurrent;

namespace Vivim.Tests;

/// <summary>A fake clock that counts its timers, so that a test can move it on once another thread has begun to wait.</summary>
internal sealed class CountingTime : FakeTimeProvider
{
    private readonly ConcurrentDictionary<ITimer, bool> timers = [];

    /// <summary>The timers that have been created and not disposed.</summary>
    public int Timers => timers.Count;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        long? lastFired = null;
        var timer = new CountedTimer(this, base.CreateTimer(Fire, state, dueTime, period));
        timers[timer] = true;
        return timer;

        // The base class fires a periodic timer for each period that a step passes, and a real timer fires once.
        // A loop would see any number of those ticks, and could take a peer for dead before its answer has arrived.
        void Fire(object? argument)
        {
            var now = GetTimestamp();
            if (period > TimeSpan.Zero && lastFired == now) return;
            lastFired = now;
            callback(argument);
        }
    }

    private sealed class CountedTimer(CountingTime time, ITimer timer) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => timer.Change(dueTime, period);

        public void Dispose()
        {
            time.timers.TryRemove(this, out _);
            timer.Dispose();
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}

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
        var timer = new CountedTimer(this, base.CreateTimer(callback, state, dueTime, period));
        timers[timer] = true;
        return timer;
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

namespace Vivim.Tests;

/// <summary>A fake clock whose timers run in real time, for code that pauses while a real node works.</summary>
internal sealed class FakeDate(DateTimeOffset start) : FakeTimeProvider(start)
{
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        System.CreateTimer(callback, state, dueTime, period);
}

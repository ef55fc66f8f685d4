namespace Vivim.Actors.Loops;

/// <summary>
/// Measures how long asynchronous work occupies threads, without the time that it waits.
///
/// Calls and forks mostly wait, for a model or a peer, so their duration says nothing about their cost. Their execution
/// context follows them to every continuation, and the runtime reports each time a thread enters or leaves it.
/// The time in between is charged.
/// </summary>
internal sealed class ThreadTime(Action<TimeSpan> charge)
{
    private static readonly AsyncLocal<ThreadTime?> Current = new(OnSwitch);

    [ThreadStatic]
    private static long switchedAt;

    /// <summary>What the work has started may outlive it, and keeps its context.</summary>
    private volatile bool hasEnded;

    /// <summary>Starts work, and charges each of its stretches on a thread.</summary>
    public async Task<T> Measure<T>(Func<Task<T>> work)
    {
        Current.Value = this;
        try
        {
            return await work().ConfigureAwait(false);
        }
        finally
        {
            Current.Value = null;
            hasEnded = true;
        }
    }

    private static void OnSwitch(AsyncLocalValueChangedArgs<ThreadTime?> change)
    {
        var now = TimeProvider.System.GetTimestamp();
        change.PreviousValue?.Charge(TimeProvider.System.GetElapsedTime(switchedAt, now));
        switchedAt = now;
    }

    private void Charge(TimeSpan used)
    {
        if (!hasEnded) charge(used);
    }
}

namespace Vivim.Chain.Gossip;

/// <summary>Collects items for a short time, so that they share a message. Thread-safe.</summary>
internal sealed class TimedBatch<T> : IDisposable
{
    private readonly Lock gate = new();
    private readonly TimeSpan delay;
    private readonly ITimer timer;
    private List<T> waiting = [];

    /// <param name="delay">How long the first item waits.</param>
    /// <param name="send">Gets the items in order, on a timer's thread.</param>
    public TimedBatch(TimeSpan delay, TimeProvider clock, Action<List<T>> send)
    {
        this.delay = delay;
        timer = clock.CreateTimer(_ => send(Take()), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public void Add(params ReadOnlySpan<T> items)
    {
        lock (gate)
        {
            var wasEmpty = waiting.Count == 0;
            waiting.AddRange(items);
            if (wasEmpty && waiting.Count > 0) timer.Change(delay, Timeout.InfiniteTimeSpan);
        }
    }

    public void Dispose() => timer.Dispose();

    private List<T> Take()
    {
        lock (gate)
        {
            var taken = waiting;
            waiting = [];
            return taken;
        }
    }
}

using Vivim.Chain.Ledger;
using Vivim.Ledger.Events;
using Vivim.Ledger.Storage;

namespace Vivim.Chain.Queries;

/// <summary>
/// Wakes the streams that wait at the end of the chain. A block wakes all that it may have an event for, but only some of
/// the others, in turns: telling thousands of idle streams of every block would take a whole processor. Thread-safe.
/// </summary>
internal sealed class EventWatchers(IChainReader chain, HeightSignal heights, TimeProvider clock)
{
    /// <summary>How many streams hear of a block that has nothing for them, in one slot.</summary>
    internal const int MaxIdleWakes = 256;

    private readonly Lock gate = new();

    /// <summary>The one that has waited longest comes first.</summary>
    private readonly LinkedList<Watcher> watchers = new();

    private bool isFollowing;
    private ulong wakesSlot;
    private int wakesLeft = MaxIdleWakes;

    /// <summary>Completes when the stream should look at the blocks after a height, or when the time is over.</summary>
    /// <exception cref="Protocol.Errors.CallRefusedException">NOT_READY: the node stops.</exception>
    public async Task Wait(EventFilter filter, ulong known, TimeSpan limit, CancellationToken cancellation)
    {
        var watcher = new LinkedListNode<Watcher>(new Watcher(filter) { Height = known });
        lock (gate)
        {
            var signalled = heights.Current;
            if (signalled > known) return;
            watchers.AddLast(watcher);
            if (!isFollowing) _ = Task.Run(() => Follow(signalled), CancellationToken.None);
            isFollowing = true;
        }

        var woken = watcher.Value.Woken.Task;
        await woken.WaitAsync(limit, clock, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (gate) watchers.Remove(watcher);
        cancellation.ThrowIfCancellationRequested();
        if (woken.IsFaulted) await woken;
    }

    /// <summary>Follows the chain until no stream waits.</summary>
    private async Task Follow(ulong height)
    {
        try
        {
            do
            {
                await heights.WaitAbove(height, CancellationToken.None);
                height = heights.Current;
            }
            while (Wake(height));
        }
        catch (Exception e)
        {
            lock (gate)
            {
                isFollowing = false;
                foreach (var watcher in watchers) watcher.Woken.TrySetException(e);
            }
        }
    }

    /// <returns>Whether any stream was waiting.</returns>
    private bool Wake(ulong height)
    {
        List<Watcher> waiting;
        lock (gate)
        {
            waiting = [.. watchers];
            isFollowing = waiting.Count > 0;
            if (!isFollowing) return false;
        }

        var slot = heights.NextSlot;
        if (slot != wakesSlot) wakesLeft = MaxIdleWakes;
        wakesSlot = slot;
        foreach (var watcher in waiting.Where(one => one.Height < height))
        {
            if (wakesLeft-- > 0 || chain.SkipUnmatched(watcher.Filter, watcher.Height + 1, height) <= height)
            {
                watcher.Woken.TrySetResult();
            }

            watcher.Height = height;
        }

        return true;
    }

    private sealed class Watcher(EventFilter filter)
    {
        public EventFilter Filter => filter;

        /// <summary>No block up to this height has anything for it.</summary>
        public ulong Height { get; set; }

        public TaskCompletionSource Woken { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

namespace Vivim.Chain.Ledger;

/// <summary>Lets calls wait for the next committed height without polling. Thread-safe.</summary>
public sealed class HeightSignal
{
    private const int RememberedSlots = 100;

    private readonly Lock gate = new();

    /// <summary>The first heights of the last slots, oldest first.</summary>
    private readonly List<ulong> slotStarts = [];

    private TaskCompletionSource advanced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ulong height;
    private ulong slot;
    private bool isClosed;

    /// <summary>The last height known to be committed.</summary>
    public ulong Current
    {
        get
        {
            lock (gate) return height;
        }
    }

    /// <summary>The slot of the next height.</summary>
    public ulong NextSlot
    {
        get
        {
            lock (gate) return slot;
        }
    }

    /// <summary>
    /// Returns the heights that the last so many slots have had, and at least that number. A lag of ten heights is ten
    /// seconds or more on a quiet chain, but a fifth of a second on a busy one.
    /// </summary>
    /// <param name="slots">1 to 100.</param>
    public ulong CountHeights(ulong slots)
    {
        lock (gate)
        {
            return slotStarts.Count == 0 ? slots : Math.Max(slots, height + 1 - slotStarts[^Math.Min((int)slots + 1, slotStarts.Count)]);
        }
    }

    /// <summary>
    /// Completes when a height above <paramref name="known"/> is committed, or fails with the reason passed to <see cref="Close"/>.
    /// </summary>
    public async Task WaitAbove(ulong known, CancellationToken cancellation)
    {
        while (true)
        {
            Task next;
            lock (gate)
            {
                if (height > known && !isClosed) return;
                next = advanced.Task;
            }

            await next.WaitAsync(cancellation);
        }
    }

    /// <summary>As <see cref="WaitAbove"/>, for a limited time. It leaves no waiter behind, since the chain may stand still.</summary>
    /// <returns>False if the time was over first.</returns>
    public async Task<bool> Passes(ulong known, TimeSpan limit, TimeProvider clock, CancellationToken cancellation)
    {
        using var timer = new CancellationTokenSource(limit > TimeSpan.Zero ? limit : TimeSpan.Zero, clock);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(timer.Token, cancellation);
        try
        {
            await WaitAbove(known, end.Token);
            return true;
        }
        catch (OperationCanceledException) when (timer.IsCancellationRequested && !cancellation.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <summary>The node stops: every wait, now and later, fails with this.</summary>
    public void Close(Exception reason)
    {
        lock (gate)
        {
            isClosed = true;
            advanced.TrySetException(reason);
        }
    }

    /// <summary>A height is committed: who waits for it goes on.</summary>
    /// <param name="nextSlot">The slot of the height after it. Null if each height is a slot.</param>
    public void Advance(ulong to, ulong? nextSlot = null)
    {
        TaskCompletionSource waiting;
        lock (gate)
        {
            if (isClosed) return;
            if (to >= height) NoteSlot(to, nextSlot ?? to + 1);
            height = Math.Max(height, to);
            waiting = advanced;
            advanced = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        waiting.SetResult();
    }

    private void NoteSlot(ulong committed, ulong nextSlot)
    {
        // A snapshot skips heights.
        if (committed > height + 1) slotStarts.Clear();
        if (nextSlot != slot) slotStarts.Add(committed + 1);
        if (slotStarts.Count > RememberedSlots + 1) slotStarts.RemoveAt(0);
        slot = nextSlot;
    }
}

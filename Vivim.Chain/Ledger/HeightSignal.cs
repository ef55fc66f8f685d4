namespace Vivim.Chain.Ledger;

/// <summary>Lets calls wait for the next committed height without polling. Thread-safe.</summary>
public sealed class HeightSignal
{
    private readonly Lock gate = new();
    private TaskCompletionSource advanced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ulong height;
    private bool isClosed;

    /// <summary>The last height known to be committed.</summary>
    public ulong Current
    {
        get
        {
            lock (gate) return height;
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
    public void Advance(ulong to)
    {
        TaskCompletionSource waiting;
        lock (gate)
        {
            if (isClosed) return;
            height = Math.Max(height, to);
            waiting = advanced;
            advanced = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        waiting.SetResult();
    }
}

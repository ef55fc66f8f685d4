namespace Vivim.Chain.Branches;

/// <summary>Holds the node's latest <see cref="BranchView"/>, and lets callers wait for another head. Thread-safe.</summary>
public sealed class HeadSignal(BranchView first)
{
    private readonly Lock gate = new();
    private TaskCompletionSource moved = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private BranchView current = first;

    /// <summary>The latest view.</summary>
    public BranchView Current
    {
        get
        {
            lock (gate) return current;
        }
    }

    /// <summary>Completes when the head or the last final block is no longer that of a view.</summary>
    public Task WaitForMove(BranchView seen, CancellationToken cancellation)
    {
        lock (gate) return HasMoved(seen, current) ? Task.CompletedTask : moved.Task.WaitAsync(cancellation);
    }

    /// <summary>Replaces the view.</summary>
    public void Publish(BranchView view)
    {
        lock (gate)
        {
            if (HasMoved(current, view))
            {
                moved.SetResult();
                moved = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            }

            current = view;
        }
    }

    private static bool HasMoved(BranchView before, BranchView after) =>
        before.Head.BlockId != after.Head.BlockId || before.Tip.Height != after.Tip.Height;
}

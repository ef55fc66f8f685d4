using Vivim.Protocol;

namespace Vivim.Actors.Dispatch;

/// <summary>
/// Chooses the next worker by stride scheduling when workers compete for slots.
/// A worker's pass grows by the time it used divided by its priority, and the lowest pass goes first.
/// Time is therefore shared in proportion to priority, and no worker starves.
/// </summary>
/// <param name="atOnce">The number of workers that may work at the same time.</param>
[Deterministic]
public sealed class TurnShares(int atOnce)
{
    private readonly Dictionary<string, double> passes = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> waiting = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> working = new(StringComparer.Ordinal);

    private double reached;

    /// <summary>Requests a turn, replacing the worker's earlier request.</summary>
    public void Ask(string worker, int priority)
    {
        if (working.ContainsKey(worker)) return;
        waiting[worker] = priority;
        // A new or returning worker starts level with the other workers, so it cannot save up idle time.
        passes[worker] = Math.Max(passes.GetValueOrDefault(worker), reached);
    }

    /// <summary>Returns the next worker to run, or null if no worker is waiting or all slots are taken.</summary>
    public string? Grant()
    {
        if (working.Count >= atOnce || waiting.Count == 0) return null;
        var next = waiting.Keys.MinBy(worker => (passes[worker], worker))!;
        reached = Math.Max(reached, passes[next]);
        working[next] = waiting[next];
        waiting.Remove(next);
        return next;
    }

    /// <summary>Ends a worker's turn.</summary>
    public void Return(string worker, TimeSpan used)
    {
        if (working.Remove(worker, out var priority)) passes[worker] += Math.Max(used.TotalMilliseconds, 1) / priority;
    }

    /// <summary>Removes a worker, along with its turn or pending request.</summary>
    public void Forget(string worker)
    {
        working.Remove(worker);
        waiting.Remove(worker);
        passes.Remove(worker);
    }
}

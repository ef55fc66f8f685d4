using Vivim.Protocol;

namespace Vivim.Chain.Metrics;

/// <summary>
/// Records when this node accepted each uncommitted transaction. It keeps only the newest <see cref="Capacity"/>, so transactions that
/// never commit are eventually evicted. Thread-safe.
/// </summary>
public sealed class AcceptedTransactions(TimeProvider clock)
{
    /// <summary>Transactions at once; of more the oldest are not measured.</summary>
    public const int Capacity = 16_384;

    private readonly Lock gate = new();
    private readonly Dictionary<Hash256, long> taken = [];
    private readonly Queue<(Hash256 Id, long At)> order = new();

    public int Count
    {
        get
        {
            lock (gate) return taken.Count;
        }
    }

    /// <summary>A transaction has come. Of one that comes again the first time counts.</summary>
    public void StartTimer(in Hash256 id)
    {
        var now = clock.GetTimestamp();
        lock (gate)
        {
            if (!taken.TryAdd(id, now)) return;
            order.Enqueue((id, now));
            if (order.Count <= Capacity) return;
            var oldest = order.Dequeue();
            if (taken.TryGetValue(oldest.Id, out var at) && at == oldest.At) taken.Remove(oldest.Id);
        }
    }

    /// <summary>It is not to be measured.</summary>
    public void Forget(in Hash256 id)
    {
        lock (gate) taken.Remove(id);
    }

    /// <summary>It is committed.</summary>
    /// <returns>How long that took; null where this node has not taken it.</returns>
    public TimeSpan? Commit(in Hash256 id)
    {
        lock (gate) return taken.Remove(id, out var at) ? clock.GetElapsedTime(at) : null;
    }
}

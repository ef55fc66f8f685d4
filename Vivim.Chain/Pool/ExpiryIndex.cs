using Vivim.Ledger.Execution;

namespace Vivim.Chain.Pool;

/// <summary>The waiting transactions by the height up to which they surely last.</summary>
internal sealed class ExpiryIndex
{
    private readonly SortedDictionary<ulong, HashSet<WaitingTransaction>> byHeight = [];

    public void Add(WaitingTransaction waiting, ulong height)
    {
        waiting.LastHeight = height;
        if (!byHeight.TryGetValue(height, out var all)) byHeight[height] = all = [];
        all.Add(waiting);
    }

    public void Remove(WaitingTransaction waiting)
    {
        var height = waiting.LastHeight;
        if (byHeight.TryGetValue(height, out var all) && all.Remove(waiting) && all.Count == 0) byHeight.Remove(height);
    }

    /// <summary>Returns what no block from some terms on can include. What lasts longer by its slot moves to a later height.</summary>
    public List<WaitingTransaction> ListExpired(BlockTerms terms)
    {
        var due = byHeight.TakeWhile(at => at.Key < terms.Height).SelectMany(at => at.Value).ToList();
        foreach (var waiting in due.Where(one => terms.GetLastHeight(one.Transaction) >= terms.Height))
        {
            Remove(waiting);
            Add(waiting, terms.GetLastHeight(waiting.Transaction));
        }

        return due.FindAll(waiting => waiting.LastHeight < terms.Height);
    }
}

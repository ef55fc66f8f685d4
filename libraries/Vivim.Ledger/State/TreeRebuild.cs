using Vivim.Ledger.Storage;
using Vivim.Protocol;

namespace Vivim.Ledger.State;

/// <summary>Computes the tree from a store's values within a memory budget, and stores its pages if it does not fit.</summary>
public static class TreeRebuild
{
    private const int BatchKeys = 20_000;

    /// <summary>A leaf, and the 1.44 inner nodes that a tree of random hashes has per leaf.</summary>
    private const int BytesPerKey = 145;

    /// <summary>Enough for a tree that is dropped afterwards, because a build needs only its right edge.</summary>
    private const long EdgeBudget = 16 << 20;

    private static readonly Dictionary<byte[], byte[]?> NoChanges = [];

    /// <summary>Whether opening a store will first compute the pages of its tree, which may take minutes.</summary>
    public static bool MustComputePages(IStateStore store, long budget) =>
        store.ReadPage(StateTree.RootPage) is null && store.CountKeys() > budget / BytesPerKey;

    /// <summary>Computes and stores the pages of a store that has none, so that opening it then reads only the topmost.</summary>
    /// <param name="report">Told how many keys are done.</param>
    public static void StorePages(IStateStore store, ulong height, Action<long> report, CancellationToken cancellationToken) =>
        BuildPaged(new StateTree(store.ReadPage), store, height, EdgeBudget, report, cancellationToken);

    /// <summary>Whether a paged tree can return to memory. The margin keeps a tree near its budget from going back and forth.</summary>
    internal static bool FitsEasily(long keys, long budget) => keys < budget / BytesPerKey / 4 * 3;

    /// <summary>Fills a new tree from a store without one. The tree then has the single version <paramref name="height"/>.</summary>
    internal static void Run(
        StateTree tree, IStateStore store, ulong height, long budget, CancellationToken cancellationToken)
    {
        // Reading in the store's own order is several times faster than by hash.
        if (MustComputePages(store, budget)) BuildPaged(tree, store, height, budget, report: null, cancellationToken);
        else tree.Commit(height, [.. store.Range([], []).Select(row => LeafChange.Of(row.Key, row.Value))]);
    }

    private static void BuildPaged(
        StateTree tree, IStateStore store, ulong height, long budget, Action<long>? report, CancellationToken cancellationToken)
    {
        tree.Commit(height, []);
        // In the order of the hashes, each batch touches only pages at the tree's right edge.
        var rows = store.ListByHash([], BatchKeys);
        while (rows.Count > 0)
        {
            cancellationToken.ThrowIfCancellationRequested();
            tree.Amend([.. rows.Select(row => LeafChange.Of(row.Key, row.Value))]);
            if (tree.ResidentBytes > budget)
            {
                var pages = tree.TakePages();
                // The root page is written last, so that the start after a crash begins again.
                pages.Remove(StateTree.RootPage);
                store.Write(height, NoChanges, pages);
                tree.Shrink(budget);
            }

            report?.Invoke(tree.Count);
            rows = store.ListByHash(Hash256.Of(rows[^1].Key).ToArray(), BatchKeys);
        }

        store.Write(height, NoChanges, tree.TakePages());
    }
}

using Vivim.Ledger.Caching;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using Vivim.Social.Projections;
using Vivim.Social.Takedowns;

namespace Vivim.Social.Feeds;

/// <summary>
/// Keeps the pages of visitors until anything is written to the feeds or taken down. All visitors see the same, and a link
/// to a public node can bring thousands at once. Thread-safe.
/// </summary>
internal sealed class VisitorPages(FeedStore store)
{
    private const long MaxBytes = 4 << 20;

    private readonly Lock gate = new();
    private readonly BoundedCache<PageKey, ListPostsResponse> pages = new(MaxBytes, weigh: page => 256 + page.CalculateSize());
    private Stamp? stamp;

    /// <summary>Returns the kept page, or reads it. Nobody may change the answer.</summary>
    /// <param name="isCurrent">Whether the feeds have every stored block. Otherwise the read must wait for them.</param>
    public async Task<ListPostsResponse> Get(Viewer visitor, PageKey key, bool isCurrent, Func<Task<ListPostsResponse>> read)
    {
        var before = GetStamp(visitor);
        lock (gate)
        {
            if (isCurrent && before == stamp && pages.TryGet(key, out var kept)) return kept;
        }

        var page = await read();
        lock (gate)
        {
            if (GetStamp(visitor) != before) return page;
            if (stamp != before) pages.Clear();
            stamp = before;
            pages.Add(key, page);
        }

        return page;
    }

    private Stamp GetStamp(Viewer visitor) => new(store.NextWrite, store.Takedowns.Current, visitor.Filter.Labelers);

    /// <summary>All that a page depends on. Each part is replaced when it changes.</summary>
    private sealed record Stamp(Task NextWrite, TakedownList Takedowns, object Labelers);
}

/// <summary>Names a page of a feed.</summary>
internal sealed record PageKey(Feed Feed, EventCursor? At, int Size);

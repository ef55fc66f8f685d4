using System.Runtime.CompilerServices;
using Vivim.Chain.Queries;
using Vivim.Ledger.Events;
using Vivim.Ledger.Storage;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;

namespace Vivim.Social.Projections;

/// <summary>Reads facts by the chain's queries, and takes turns there like any other caller.</summary>
internal sealed class ChainFacts(IChain chain, string caller) : IFactSource
{
    /// <summary>Rows or events at a time. The ledger commits nothing while it reads them.</summary>
    private const int Batch = 2_000;

    /// <summary>The facts in a page of a copy. Each page is a commit that writes all over the file, so pages are large.</summary>
    private const int PageSize = 20_000;

    private static readonly EventFilter Wanted = new([], Enum.GetValues<LedgerEventType>()
        .Where(type => type is LedgerEventType.Followed or LedgerEventType.Unfollowed
            or (>= LedgerEventType.Posted and <= LedgerEventType.Appealed)
            or (>= LedgerEventType.RepliesLimited and <= LedgerEventType.AccountRestored)
            or LedgerEventType.PersonBlocked or LedgerEventType.PersonUnblocked));

    public ulong Height => chain.State.Height;

    public ulong StoredHeight => chain.Blocks.Newest;

    public ulong CountHeights(ulong slots) => chain.State.CountHeights(slots);

    public Task WaitAbove(ulong height, CancellationToken cancellation) => chain.State.WaitAbove(height, cancellation);

    public Task<Dictionary<ulong, long>> ReadTimes(string origin, IEnumerable<ulong> heights, CancellationToken cancellation) =>
        chain.Blocks.TimesOf(origin, heights, cancellation);

    public async Task<bool> IsLevel(CancellationToken cancellation) => (await chain.Status.Read(cancellation)).Sync?.IsLevel == true;

    public async IAsyncEnumerable<(IReadOnlyList<SocialFact> Facts, ulong Height)> Copy(
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        var (page, height) = (new List<SocialFact>(), 0UL);
        foreach (var prefix in SocialKey.FactPrefixes)
        {
            for (var after = prefix; after is not null;)
            {
                (var rows, height, _) = await chain.State.Range(caller, prefix, after, Batch, cancellation);
                page.AddRange(rows.Select(row => SocialFact.Of(row.Key, row.Value)));
                after = rows.Count == Batch ? rows[^1].Key : null;
                if (page.Count < PageSize) continue;
                yield return (page, height);
                page = [];
            }
        }

        yield return (page, height);
    }

    public async Task<FactBatch?> Changes(EventCursor from, CancellationToken cancellation)
    {
        var (events, next) = (new List<LedgerEvent>(), new EventCursor(Height + 1, 0));
        try
        {
            await foreach (var item in chain.Events.Read(caller, Wanted, from, watch: false, cancellation))
            {
                if (item.Event is not { } happened) continue;
                // The ledger announces a height only after it has stored the block, so the scan may be one block ahead.
                if (happened.Cursor >= next) break;
                if (events.Count == Batch) return await FactsOf(events, happened.Cursor, cancellation);
                events.Add(happened);
            }
        }
        catch (Exception e) when (e is EventsPrunedException or CursorInFutureException)
        {
            return null;
        }

        return await FactsOf(events, next > from ? next : from, cancellation);
    }

    /// <summary>Lists the facts of which an event says all there is, so that they need no read of the state.</summary>
    public static IEnumerable<SocialFact> ListToldFacts(IEnumerable<LedgerEvent> events) => events
        .Select<LedgerEvent, SocialFact?>(e => e switch
        {
            { Type: LedgerEventType.Followed } => new SocialFact.Edge(e.Actor, e.Subject, e.Cursor),
            { Type: LedgerEventType.Unfollowed } => new SocialFact.Edge(e.Actor, e.Subject, Since: null),
            { Type: LedgerEventType.Mentioned, Detail.Target: var post } when post != e.TransactionId =>
                new SocialFact.LateMention(post, e.Actor, e.Subject, e.Cursor),
            _ => null,
        })
        .OfType<SocialFact>();

    private async Task<FactBatch> FactsOf(List<LedgerEvent> events, EventCursor next, CancellationToken cancellation)
    {
        List<byte[]> keys = [.. events.SelectMany(SocialKey.ChangedBy)];
        var values = keys.Count == 0 ? [] : (await chain.State.Get(caller, keys, cancellation)).Value;
        return new FactBatch([.. ListToldFacts(events), .. keys.Zip(values, SocialFact.Of)], next);
    }
}

using System.Runtime.CompilerServices;
using Vivim.Actors.Dispatch;
using Vivim.Chain.Ledger;
using Vivim.Chain.Sync;
using Vivim.Ledger.Events;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Queries;

/// <summary>A subscription asks for an event that there is not yet.</summary>
public sealed class CursorInFutureException(EventCursor cursor, ulong newest)
    : Exception($"there is no event at {cursor}; the chain is at height {newest}")
{
    /// <summary>The last height of this node.</summary>
    public ulong Newest { get; } = newest;
}

/// <summary>What a subscription gets: an event, or the cursor before which everything has been looked at. Exactly one is set.</summary>
/// <param name="TimeMs">The time of the event's block, in milliseconds since 1970 (UTC).</param>
public readonly record struct EventItem(LedgerEvent? Event, EventCursor? Progress, long TimeMs = 0);

/// <summary>Some events in order.</summary>
/// <param name="Next">The cursor before which everything has been looked at.</param>
/// <param name="HasMore">False if the search has reached the end of the chain.</param>
public sealed record EventPage(IReadOnlyList<EventItem> Events, EventCursor Next, bool HasMore);

/// <summary>
/// Streams events in order from a cursor, at the reader's pace, and never skips an event silently. Concurrent scans take turns, each doing
/// one slice of work.
/// </summary>
/// <param name="chain">Best with a connection of its own: scans read much.</param>
/// <param name="known">The heights of other nodes, from which a cursor may come that is ahead of this one.</param>
public sealed class EventQuery(IChainReader chain, CallerTurns turns, HeightSignal heights, KnownHeights known, TimeProvider clock)
{
    /// <summary>
    /// The number of blocks without a matching event after which a reader that is catching up gets a progress report.
    /// The report may come later, but never sooner.
    /// </summary>
    public const ulong ProgressIntervalHeights = 100;

    /// <summary>A waiting stream repeats its progress this often, so that readers and proxies see that it is alive.</summary>
    public static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(15);

    /// <summary>After this long, a page ends at the next event or progress report.</summary>
    private static readonly TimeSpan PageLimit = TimeSpan.FromSeconds(1);

    /// <summary>Work of one turn; the step that passes it ends the turn.</summary>
    private static readonly TimeSpan Slice = TimeSpan.FromMilliseconds(10);

    private readonly EventWatchers watchers = new(chain, heights, clock);

    /// <summary>
    /// Reads items up to the newest event or, when watching, until cancelled. The scan holds no turn while the reader consumes the results.
    /// Whenever it reaches the newest event, it reports its progress.
    /// </summary>
    /// <param name="caller">Whose turns the scan takes.</param>
    /// <param name="from">Inclusive.</param>
    /// <exception cref="EventsPrunedException">The events at the cursor, or where the scan has come to, are not kept.</exception>
    /// <exception cref="CursorInFutureException">There is nothing at the cursor yet.</exception>
    public async IAsyncEnumerable<EventItem> Read(
        string caller, EventFilter filter, EventCursor from, bool watch, [EnumeratorCancellation] CancellationToken cancellation)
    {
        // Where there is nothing yet at this height or in the next block, another node may have it already.
        if (from.Height > 0) await known.Reach(from.Index > 0 ? from.Height : from.Height - 1, cancellation);
        using (await turns.Next(caller, cancellation)) Check(from);
        var scan = new EventScan(chain, filter, from);
        var told = scan.Next;
        for (var newest = chain.Heights().Newest; ; newest = heights.Current)
        {
            while (scan.Next.Height <= newest)
            {
                List<EventItem> found;
                using (await turns.Next(caller, cancellation)) found = Work(scan, newest);
                foreach (var item in found) yield return item;
                if (found.Count > 0) told = scan.Next;
                else if (scan.Next.Height <= newest && scan.Next.Height >= told.Height + ProgressIntervalHeights)
                    yield return new EventItem(null, told = scan.Next);
            }

            yield return new EventItem(null, told = scan.Next);
            if (!watch) yield break;
            await watchers.Wait(filter, newest, KeepAlive, cancellation);
        }
    }

    /// <summary>Reads at most <paramref name="size"/> events, and fails as <see cref="Read"/> does. A long search finds fewer.</summary>
    public async Task<EventPage> Page(string caller, EventFilter filter, EventCursor from, int size, CancellationToken cancellation)
    {
        var (events, begun) = (new List<EventItem>(), clock.GetTimestamp());
        await foreach (var item in Read(caller, filter, from, watch: false, cancellation))
        {
            if (item.Event is { } extra && events.Count == size) return new EventPage(events, extra.Cursor, HasMore: true);
            if (item.Event is not null) events.Add(item);
            from = item.Event?.Cursor.Next() ?? item.Progress.GetValueOrDefault();
            var isOverdue = clock.GetElapsedTime(begun) >= PageLimit;
            if (isOverdue && from.Height <= heights.Current) return new EventPage(events, from, HasMore: true);
        }

        return new EventPage(events, from, HasMore: false);
    }

    /// <summary>Steps until something is found, or the slice is over.</summary>
    private List<EventItem> Work(EventScan scan, ulong newest)
    {
        var begun = clock.GetTimestamp();
        while (true)
        {
            if (scan.Step(newest) is [var first, ..] found)
            {
                var timeMs = chain.TimeOf(first.Height) ?? throw new EventsPrunedException(chain.Heights().Oldest);
                return [.. found.Select(e => new EventItem(e, null, timeMs))];
            }

            if (scan.Next.Height > newest || clock.GetElapsedTime(begun) >= Slice) return [];
        }
    }

    private void Check(EventCursor from)
    {
        var (oldest, newest) = chain.Heights();
        if (oldest > 1 && from.Height < oldest) throw new EventsPrunedException(oldest);
        var isFuture = from.Height > newest + 1
            || (from.Height == newest + 1 && from.Index > 0)
            || (from.Index > 0 && from.Height > 0 && from.Height <= newest
                && from.Index > StoredEvents.Count(chain.ReadEvents(from.Height)));
        if (isFuture) throw new CursorInFutureException(from, newest);
    }
}

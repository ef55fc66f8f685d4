using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Ledger.Events;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Trust.Loops;

/// <summary>Feeds a mirror: first with rows of the state, and then with the events since that copy began.</summary>
/// <param name="caller">Whose turns its reads take.</param>
internal sealed class ChainFollower(string caller, IChain chain, IReadOnlyList<LedgerEventType> types)
{
    /// <summary>The ledger commits nothing while it reads a page.</summary>
    private const int PageSize = 2_000;

    private readonly EventFilter filter = new([], types);

    /// <summary>The first height whose events the mirror lacks, or null without a complete copy.</summary>
    private ulong? next;

    /// <summary>Whether the mirror must be emptied and filled by <see cref="Copy"/>.</summary>
    public bool NeedsCopy => next is null;

    /// <summary>Notes that the mirror has been emptied.</summary>
    public void Reset() => next = null;

    /// <summary>Copies rows while the chain goes on.</summary>
    public async Task Copy(IEnumerable<byte[]> prefixes, Action<byte[], byte[]> take, LoopStep step)
    {
        var first = chain.State.Height + 1;
        foreach (var prefix in prefixes)
        {
            for (var after = prefix; after is not null;)
            {
                var page = (await chain.State.Range(caller, prefix, after, PageSize, step.Cancellation)).Value;
                foreach (var (key, value) in page) take(key, value);
                after = page.Count == PageSize ? page[^1].Key : null;
                await step.Yield();
            }
        }

        next = first;
    }

    /// <summary>
    /// Passes on the events up to a height that was read after the copy. After a failure it repeats some.
    /// </summary>
    /// <returns>False if they are no longer kept, so that a new copy is needed.</returns>
    public async Task<bool> TryAdvance(ulong height, Action<LedgerEvent> apply, CancellationToken cancellation)
    {
        if (next is not { } from) return false;
        if (from > height) return true;
        try
        {
            await foreach (var item in chain.Events.Read(caller, filter, new EventCursor(from, 0), watch: false, cancellation))
            {
                if ((item.Event?.Cursor ?? item.Progress)?.Height > height) break;
                if (item.Event is { } happened) apply(happened);
            }

            next = height + 1;
            return true;
        }
        catch (EventsPrunedException)
        {
            next = null;
            return false;
        }
    }
}

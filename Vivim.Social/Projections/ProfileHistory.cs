using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Ledger.Events;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;
using Vivim.Social.Tables;

namespace Vivim.Social.Projections;

/// <summary>
/// Finds the files of replaced profiles in the blocks, behind the feeds. The feeds read the state, which has only the
/// present profile. So they miss one that was replaced within a batch, during a rebuild, or under 0.2.0.
/// Repeating a step changes nothing.
/// </summary>
internal sealed class ProfileHistory(IChain chain, PostProjection posts, FeedStore store)
{
    private const string Caller = "profile-history";
    private const int BatchSize = 200;

    private static readonly EventFilter Profiles = new([], [LedgerEventType.ProfileSet]);

    public Loop Loop => new("profile-history", CatchUp) { Interval = TimeSpan.FromSeconds(5) };

    private async Task CatchUp(LoopStep step)
    {
        var cancellation = step.Cancellation;
        if (posts.Height is not { } height) return;
        var end = new EventCursor(height + 1, 0);

        // A position beyond the chain is left from before a restore.
        var stored = await store.ReadForWorker(WithdrawnFiles.ReadPosition, cancellation);
        var next = stored is { } known && known.Height <= chain.Blocks.Newest + 1 ? known : new EventCursor(1, 0);
        while (next < end)
        {
            next = await Search(next, end, cancellation);
            await store.Write(feeds => WithdrawnFiles.WritePosition(feeds, next), cancellation);
            if (next < end) await step.Yield();
        }
    }

    /// <returns>The cursor at which the search goes on.</returns>
    private async Task<EventCursor> Search(EventCursor from, EventCursor end, CancellationToken cancellation)
    {
        try
        {
            var page = await chain.Events.Page(Caller, Profiles, from, BatchSize, cancellation);
            var events = page.Events.Select(item => item.Event).OfType<LedgerEvent>().Where(one => one.Cursor < end);
            foreach (var block in events.GroupBy(happened => happened.Height)) await AddBlock(block.Key, [.. block], cancellation);
            return page.Next < end ? page.Next : end;
        }
        catch (EventsPrunedException pruned)
        {
            return new EventCursor(pruned.Oldest, 0);
        }
        catch (CallRefusedException pruned) when (pruned.Metadata.OldestHeight is { } oldest)
        {
            return new EventCursor(oldest, 0);
        }
    }

    private async Task AddBlock(ulong height, List<LedgerEvent> events, CancellationToken cancellation)
    {
        var block = Block.FromBytes((await chain.Blocks.Scan(Caller, height, cancellation)).Block);
        var wanted = events.Select(happened => happened.TransactionId).ToHashSet();
        var envelopes = block.Transactions.Where(envelope => wanted.Contains(envelope.IdOn(chain.Genesis.ChainId))).ToList();

        // A release that is under way would otherwise strike off files that it has not seen.
        using var hold = await posts.HoldPosition(cancellation);
        await store.Write(feeds => envelopes.ForEach(envelope => AddIfReplaced(feeds, envelope)), cancellation);
    }

    private static void AddIfReplaced(FeedConnection feeds, TransactionEnvelope envelope)
    {
        if (!Transaction.TryDecode(envelope, out var transaction, out _) || transaction.Action is not SetProfileAction set) return;
        var person = feeds.Name(transaction.Sender);
        if (PeopleTables.FindProfile(feeds, person) is not { } present || present.Files.Document == set.Files.Document) return;
        WithdrawnFiles.AddProfile(feeds, person, set.Files);
        WithdrawnFiles.RemoveProfile(feeds, person, present.Files);
    }
}

using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Ledger.Events;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Identities;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;
using Vivim.Social.Tables;

namespace Vivim.Social.Projections;

/// <summary>
/// Finds the posts that an agent's device has signed. Only a block has a transaction's signer, so this reads the
/// blocks that add a device, and those in which somebody with an agent has posted. Repeating a step changes nothing.
/// </summary>
internal sealed class AttributionIndex(IChain chain, FeedStore store)
{
    private const string Caller = "feeds";
    private const int BatchSize = 1_000;

    private static readonly EventFilter Devices = new([], [LedgerEventType.DeviceAdded]);
    private static readonly EventFilter DevicesAndPosts = new([], [LedgerEventType.DeviceAdded, LedgerEventType.Posted]);

    /// <summary>Covers all events before a cursor that the node still has.</summary>
    public async Task Advance(EventCursor end, LoopStep step)
    {
        var cancellation = step.Cancellation;

        // A position beyond the chain is left from before a restore.
        var stored = await store.ReadForWorker(AttributionTables.ReadPosition, cancellation);
        var next = stored is { } known && known.Height <= chain.Blocks.Newest + 1 ? known : new EventCursor(1, 0);
        while (next < end)
        {
            try
            {
                next = await Step(next, cancellation);
                if (next < end) await step.Yield();
            }
            catch (EventsPrunedException pruned)
            {
                next = await SkipTo(pruned.Oldest, cancellation);
            }
            catch (CallRefusedException pruned) when (pruned.Metadata.OldestHeight is { } oldest)
            {
                next = await SkipTo(oldest, cancellation);
            }
            catch (CursorInFutureException)
            {
                next = new EventCursor(1, 0);
            }
        }
    }

    private async Task<EventCursor> Step(EventCursor from, CancellationToken cancellation)
    {
        // Until the first agent appears, no post needs a look.
        var hasAgents = await store.ReadForWorker(AttributionTables.HasAnyAgent, cancellation);
        var page = await chain.Events.Page(
            Caller, hasAgents ? DevicesAndPosts : Devices, from, hasAgents ? BatchSize : 1, cancellation);
        var events = page.Events.Select(item => item.Event).OfType<LedgerEvent>().ToList();
        foreach (var block in events.GroupBy(happened => happened.Height))
        {
            await IndexBlock(block.Key, [.. block], cancellation);
        }

        var next = !hasAgents && events is [var device] ? device.Cursor.Next() : page.Next;
        await store.Write(feeds => AttributionTables.WritePosition(feeds, next), cancellation);
        return next;
    }

    private async Task IndexBlock(ulong height, List<LedgerEvent> events, CancellationToken cancellation)
    {
        if (!await store.ReadForWorker(feeds => events.Exists(happened => IsRelevant(feeds, happened)), cancellation))
        {
            return;
        }

        var block = Block.FromBytes((await chain.Blocks.Scan(Caller, height, cancellation)).Block);
        var envelopes = block.Transactions.ToDictionary(envelope => envelope.IdOn(chain.Genesis.ChainId));
        await store.Write(
            feeds =>
            {
                foreach (var happened in events.Where(happened => IsRelevant(feeds, happened)))
                {
                    Apply(feeds, happened, envelopes[happened.TransactionId]);
                }
            },
            cancellation);
    }

    private static bool IsRelevant(FeedConnection feeds, LedgerEvent happened) =>
        happened.Type == LedgerEventType.DeviceAdded || AttributionTables.HasAgent(feeds, happened.Actor.Identifier);

    private static void Apply(FeedConnection feeds, LedgerEvent happened, TransactionEnvelope envelope)
    {
        if (happened.Type == LedgerEventType.Posted)
        {
            AttributionTables.Attribute(feeds, happened, envelope.Signer);
        }
        else if (Transaction.TryDecode(envelope, out var transaction, out _) && transaction.Action is AddDeviceAction added)
        {
            AttributionTables.AddDevice(feeds, happened.Actor.Identifier, added.Device, happened.Cursor);
        }
    }

    /// <summary>The missing blocks may have added devices. The state still has those that are not removed.</summary>
    private async Task<EventCursor> SkipTo(ulong oldestHeight, CancellationToken cancellation)
    {
        var prefix = StateKey.DevicesPrefix();
        for (var after = prefix; after is not null;)
        {
            var rows = (await chain.State.Range(Caller, prefix, after, BatchSize, cancellation)).Value;
            await store.Write(feeds => rows.ForEach(row => AddDevices(feeds, row.Key, row.Value)), cancellation);
            after = rows.Count == BatchSize ? rows[^1].Key : null;
        }

        return new EventCursor(oldestHeight, 0);

        void AddDevices(FeedConnection feeds, byte[] key, byte[] value)
        {
            var person = new Hash256(key.AsSpan(prefix.Length));
            foreach (var device in Device.FromState(value))
            {
                AttributionTables.AddDevice(feeds, person, device, since: default);
            }
        }
    }
}

using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Ledger.Execution;
using Vivim.Ledger.State;
using Vivim.Protocol.State;
using Vivim.Social.Content;
using Vivim.Social.Content.Documents;
using Vivim.Social.Tables;
using Vivim.Storage.Content;

namespace Vivim.Social.Projections;

/// <summary>
/// Unpins the documents whose transactions have failed, expired, or lost their nonce to another.
/// <para>
/// It asks for no receipt, since the node may have dropped the block, and the author may have signed the same document
/// twice. A document names its nonce. So once the state has used that nonce, and the feeds of that height have no post or
/// profile with the document, none will ever have it.
/// </para>
/// </summary>
internal sealed class DocumentSettlement(
    IChain chain, PostProjection posts, FeedStore store, ContentStores stores, ArrivedDocuments arrived)
{
    private const int BatchSize = 500;

    /// <summary>The longest wait for the feeds to reach the height of the state. The next round tries again.</summary>
    private static readonly TimeSpan FeedTimeout = TimeSpan.FromSeconds(5);

    public Loop Loop => new("pending-documents", Settle) { Interval = TimeSpan.FromSeconds(5) };

    /// <summary>Whether no block after a tip can include a transaction that came with a document.</summary>
    private static bool IsDecided(PendingDocument document, IStateReader state, ChainTip tip) =>
        AccountRecord.FromState(state.Get(StateKey.Account(document.Author))).Nonce > document.Nonce
        || tip.NextSlot > document.Slot + (2UL * tip.System.Parameters.MaxExpiryAhead);

    private static List<PendingDocument> ListUnstored(FeedConnection feeds, List<PendingDocument> documents) =>
        documents.FindAll(document => !TextTables.Contains(feeds, document.Cid.Digest));

    /// <summary>The documents that no present post or profile names. Null while the feeds are being built.</summary>
    private static List<PendingDocument>? ListUnnamed(FeedConnection feeds, List<PendingDocument> documents)
    {
        if (feeds.PositionOf(PostProjection.TypeName) is not { IsConsistent: true }) return null;
        var awaited = documents.Select(document => document.Author).Distinct()
            .SelectMany(author => TextTables.ListMissingOf(feeds, author))
            .Select(text => text.Revision.Files.Document)
            .ToHashSet();
        return ListUnstored(feeds, documents).FindAll(document => !awaited.Contains(document.Cid));
    }

    private async Task Settle(LoopStep step)
    {
        arrived.Sweep();
        PendingDocument? last = null;
        while (await stores.ReadFiles(sql => PendingDocumentTable.List(sql, last, BatchSize), step.Cancellation) is [_, ..] batch)
        {
            last = batch[^1];
            var unused = await store.ReadForWorker(feeds => ListUnstored(feeds, batch), step.Cancellation);
            List<PendingDocument> settled = [.. batch.Except(unused), .. await ReleaseFailed(unused, step.Cancellation)];
            if (settled.Count > 0) await stores.CommitFiles((sql, _) => PendingDocumentTable.Delete(sql, settled));
            await step.Yield();
        }
    }

    /// <returns>The documents whose outcome is final.</returns>
    private async Task<List<PendingDocument>> ReleaseFailed(List<PendingDocument> unused, CancellationToken cancellation)
    {
        if (unused.Count == 0) return [];
        var (decided, height, _) = await chain.State.Read(
            "documents", (state, tip) => unused.FindAll(document => IsDecided(document, state, tip)), cancellation);
        if (decided.Count == 0 || !await AwaitFeeds(height, cancellation)) return [];
        if (await store.ReadForWorker(feeds => ListUnnamed(feeds, decided), cancellation) is not { } failed) return [];

        await stores.Claims(
            claims => failed.ForEach(document => claims.RemoveForPost(document.Owner, document.Cid, stores.Settings.Grace)),
            cancellation);
        return decided;
    }

    private async Task<bool> AwaitFeeds(ulong height, CancellationToken cancellation)
    {
        var timeout = Task.Delay(FeedTimeout, stores.Clock, cancellation);
        for (var written = store.NextWrite; !(posts.Height >= height); written = store.NextWrite)
        {
            if (await Task.WhenAny(written, timeout) == timeout) return false;
        }

        return true;
    }
}

using Vivim.Chain.Queries;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;
using Vivim.Social.Content;
using Vivim.Social.Content.Documents;
using Vivim.Social.Projections;

namespace Vivim.Social.Feeds;

/// <summary>
/// Refuses the transactions that the rules would accept to no purpose, because they cannot see a document: a post that no
/// reader can read, and a response to a repost of before rules-version 5, which would reach nobody. Thread-safe.
/// </summary>
public sealed class PostAdmission
{
    private readonly IChain chain;
    private readonly ContentStores stores;
    private readonly FeedStore store;

    internal PostAdmission(IChain chain, ContentStores stores, FeedStore store)
    {
        this.chain = chain;
        this.stores = stores;
        this.store = store;
    }

    /// <summary>Finds the transactions to refuse, by their ids.</summary>
    /// <param name="readsDocuments">False if the caller has checked the documents.</param>
    public async Task<Dictionary<Hash256, CallRefusedException>> Check(
        string origin, IReadOnlyList<Transaction> transactions, bool readsDocuments, CancellationToken cancellation)
    {
        Dictionary<Hash256, CallRefusedException> refusals = [];
        if (readsDocuments) await RefuseUnreadable(transactions, refusals, cancellation);
        await RefuseResponsesToReposts(transactions, refusals, cancellation);
        if (refusals.Count == 0) return refusals;

        // A transaction whose nonce is used may be in a block, and its sender is owed the receipt.
        var refused = transactions.Where(transaction => refusals.ContainsKey(transaction.Id)).ToList();
        var accounts = await chain.State.Get(origin, refused.ConvertAll(one => StateKey.Account(one.Sender)), cancellation);
        foreach (var (transaction, account) in refused.Zip(accounts.Value))
        {
            if (AccountRecord.FromState(account).Nonce > transaction.Nonce) refusals.Remove(transaction.Id);
        }

        return refusals;
    }

    private static IEnumerable<Hash256> ListTargets(Transaction transaction) => transaction.Action switch
    {
        PostAction post => new[] { post.ReplyTo, post.Quote }.OfType<Hash256>(),
        RepostAction repost => [repost.Post],
        ReactAction reaction => [reaction.Post],
        _ => [],
    };

    private async Task RefuseUnreadable(
        IReadOnlyList<Transaction> transactions, Dictionary<Hash256, CallRefusedException> refusals, CancellationToken cancellation)
    {
        var naming = transactions.Where(transaction => Publisher.FindFiles(transaction) is not null).ToList();
        if (naming.Count == 0) return;
        var faults = await stores.Disk.Run(() => naming.ConvertAll(FindFault), cancellation);
        foreach (var (transaction, fault) in naming.Zip(faults))
        {
            if (fault is not null) refusals[transaction.Id] = fault;
        }
    }

    private CallRefusedException? FindFault(Transaction transaction)
    {
        var cid = Publisher.FindFiles(transaction)!.Document;
        if (stores.Files.ReadInline(cid) is { } bytes)
        {
            // A damaged copy is no fault of the author's.
            return Cid.Of(CidCodec.Raw, bytes) == cid ? Publisher.FindFault(transaction, bytes) : null;
        }

        return stores.Files.Find(cid) is { Size: > Document.MaxSize } large ? Publisher.RefuseSize(large.Size) : null;
    }

    private async Task RefuseResponsesToReposts(
        IReadOnlyList<Transaction> transactions, Dictionary<Hash256, CallRefusedException> refusals, CancellationToken cancellation)
    {
        var targets = transactions.SelectMany(ListTargets).ToHashSet();
        if (targets.Count == 0) return;
        var originals = await store.FindEarlyReposts(targets, cancellation);
        foreach (var transaction in transactions)
        {
            foreach (var repost in ListTargets(transaction).Where(originals.ContainsKey).Take(1))
            {
                refusals[transaction.Id] = ErrorReason.PostIsRepost.Because(
                    $"{repost} only passes the post {originals[repost]} on: name that one, or upgrade to 0.3.0, which does",
                    new ErrorMetadata { Post = $"{originals[repost]}" });
            }
        }
    }
}

using Vivim.Protocol;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Pool;

// After a restore, or a move within a cluster, the journal may be ahead of the node's ledger. That ledger lacks the keys,
// funds, nonces and prices that the transactions were admitted by, so it must not judge them yet.
public sealed partial class PoolCore
{
    /// <summary>The recovered transactions that are not judged yet, each with the next height at its admission.</summary>
    private readonly Dictionary<Hash256, ulong> deferred = [];

    /// <summary>The highest height that the recovered entries name.</summary>
    private ulong journalHeight;

    /// <summary>Whether the last block has ended a deferral. The blocks before it may have ruled that transaction out.</summary>
    private bool isFullReviewDue;

    /// <summary>While this holds, committed transactions seem to take places, and ready ones seem parked.</summary>
    private bool IsBehindJournal => deferred.Count > 0 && tip.NextHeight < journalHeight;

    /// <summary>Returns the <see cref="TransactionsAdmitted.NextHeight"/> to journal a waiting transaction with.</summary>
    /// <param name="ledgerHeight">The highest height at which the partition has read a sender.</param>
    public ulong GetJournalHeight(in Hash256 id, ulong ledgerHeight)
    {
        var present = Math.Max(Height, ledgerHeight) + 1;
        return deferred.GetValueOrDefault(id, present);
    }

    private void Defer(Transaction transaction, ulong nextHeight)
    {
        deferred[transaction.Id] = nextHeight;
        journalHeight = Math.Max(journalHeight, nextHeight);
    }

    /// <summary>No state is surely recent enough for an entry without a height. Its transactions commit or expire.</summary>
    private void EndDeferrals()
    {
        var reached = deferred.Where(entry => entry.Value > 0 && entry.Value <= tip.NextHeight).ToList();
        foreach (var entry in reached) deferred.Remove(entry.Key);
        isFullReviewDue = reached.Count > 0;
    }

    private bool CanJudge(Transaction transaction) => !deferred.ContainsKey(transaction.Id);
}

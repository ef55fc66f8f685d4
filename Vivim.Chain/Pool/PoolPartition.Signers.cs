using Akka.Actor;
using Vivim.Chain.Ledger;
using Vivim.Ledger;
using Vivim.Ledger.Execution;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Pool;

// A key can be revoked while its transactions wait. No block can include them then, so the partition drops them.
public sealed partial class PoolPartition
{
    /// <summary>False until the first block after a start. The journal may hold transactions of keys that were revoked meanwhile.</summary>
    private bool hasReviewedAll;

    private sealed record SignersReviewed(IReadOnlyList<(Hash256 Id, RefusalReason Reason)> Refused) : INoSerializationVerificationNeeded;

    private void ReviewSigners(IReadOnlyCollection<Did>? revokers)
    {
        var inDoubt = core.SignersInDoubt(hasReviewedAll ? revokers : null);
        hasReviewedAll = true;
        if (inDoubt.Count > 0) settings.Ledger.Read(ledger => Review(ledger, inDoubt)).PipeTo(Self, failure: e => new ReadFailed(e));
    }

    private static SignersReviewed Review(NodeLedger ledger, IReadOnlyList<Transaction> transactions)
    {
        var senders = new SenderStates(ledger.State, ledger.Tip);
        var refused = new List<(Hash256, RefusalReason)>();
        foreach (var transaction in transactions)
        {
            var sender = senders.Of(transaction);
            // A transaction with a used nonce may be committed. The partition settles it when it hears of that block.
            if (transaction.Nonce < sender.Account.Nonce) continue;
            // No identity ever ends. An unknown sender means that this node is behind the one that admitted the transaction.
            if (sender.CheckSigner(transaction) is { Reason: not RefusalReason.SenderUnknown and var reason })
                refused.Add((transaction.Id, reason));
        }

        return new SignersReviewed(refused);
    }

    private void OnSignersReviewed(SignersReviewed review)
    {
        dropped.AddRange(core.DropUnauthorized(review.Refused));
        if (dropped.Count > 0) Flush();
    }
}

using Akka.Actor;
using Vivim.Chain.Ledger;
using Vivim.Ledger;
using Vivim.Ledger.Execution;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Chain.Pool;

// A key can be revoked, or its tokens spent, while transactions wait. No block can include them then, so they are dropped.
public sealed partial class PoolPartition
{
    /// <summary>The waiting senders who have a device that ends at a time. No event tells of that end.</summary>
    private readonly HashSet<Did> ending = [];

    private sealed record SignersReviewed(IReadOnlyList<(Hash256 Id, RefusalReason Reason)> Refused) : INoSerializationVerificationNeeded;

    /// <param name="block">The block after the last one that the partition heard of, or null if it has missed some.</param>
    private void ReviewSenders(BlockCommitted? block)
    {
        ending.RemoveWhere(sender => core.FindNonce(sender).Pending == 0);
        var signed = core.SignersInDoubt(ending.Count == 0 ? block?.Revokers : block?.Revokers?.Union(ending).ToHashSet());
        var funded = core.FundsInDoubt(block?.NextNonces.Keys);
        if (signed.Count + funded.Count == 0) return;
        settings.Ledger
            .Read(ledger => new SignersReviewed([.. ReviewSigners(ledger, signed), .. ReviewFunds(ledger, funded)]))
            .PipeTo(Self, failure: e => new ReadFailed(e));
    }

    private static List<(Hash256, RefusalReason)> ReviewFunds(NodeLedger ledger, IReadOnlyList<Transaction> transactions)
    {
        var refused = new List<(Hash256, RefusalReason)>();
        foreach (var ofSender in transactions.GroupBy(transaction => transaction.Sender))
        {
            var sender = new SenderStates(ledger.State, ledger.Tip).Of(ofSender.First());
            var reserved = UInt128.Zero;
            foreach (var transaction in ofSender.Where(transaction => transaction.Nonce >= sender.Account.Nonce))
            {
                if (sender.CheckBalance(transaction, reserved) is { } refusal) refused.Add((transaction.Id, refusal.Reason));
                else reserved += transaction.Cost;
            }
        }

        return refused;
    }

    private static List<(Hash256, RefusalReason)> ReviewSigners(NodeLedger ledger, IReadOnlyList<Transaction> transactions)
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
            else if (HasLostItsRight(transaction, sender)) refused.Add((transaction.Id, RefusalReason.NotAnAuthority));
        }

        return refused;
    }

    /// <summary>Only a did:key's next transaction is sure, because an earlier one may give it stake.</summary>
    private static bool HasLostItsRight(Transaction transaction, SenderState sender) =>
        transaction is { Sender.Method: DidMethod.Key, Action: not KeyOperationAction }
        && transaction.Nonce == sender.Account.Nonce
        && !sender.MayUseTokensAsKey(transaction.Action);

    private void OnSignersReviewed(SignersReviewed review)
    {
        dropped.AddRange(core.DropUnauthorized(review.Refused));
        if (dropped.Count > 0) Flush();
    }
}

using Vivim.Ledger.Execution.Actions;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Tokens;

/// <summary>The sender pays somebody. Inclusion has made sure that it can.</summary>
internal sealed class TransferRule : TokenRule<TransferAction>
{
    protected override ReceiptCode Execute(TransferAction action, Transaction transaction, BlockEffects block)
    {
        var (recipient, amount) = action.Payment;
        if (!block.State.CanReceive(recipient)) return ReceiptCode.PersonUnknown;
        if (block.State.IsDeleted(block.State.HolderOf(recipient))) return ReceiptCode.PersonDeleted;

        block.State.Debit(transaction.Sender, amount);
        var owner = block.State.Credit(recipient, amount);
        block.Emit(LedgerEventType.Transferred, transaction.Sender, owner, transaction.Id, new(default, amount, 0));
        return ReceiptCode.Ok;
    }
}

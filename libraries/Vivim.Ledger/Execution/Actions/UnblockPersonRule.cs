using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>A person lifts a public block. The follow that it has ended does not return.</summary>
internal sealed class UnblockPersonRule : ActionRule<UnblockPersonAction>
{
    protected override ReceiptCode Execute(UnblockPersonAction action, Transaction transaction, BlockEffects block)
    {
        if (!block.State.Blocks(transaction.Sender, action.Person)) return ReceiptCode.NotBlocked;
        block.State.Set(SocialKey.Block(transaction.Sender, action.Person), null);
        block.Emit(LedgerEventType.PersonUnblocked, transaction.Sender, action.Person, transaction.Id);
        return ReceiptCode.Ok;
    }
}

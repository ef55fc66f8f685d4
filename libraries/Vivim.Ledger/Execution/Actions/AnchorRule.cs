using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>A person commits to a batch of objects outside the chain.</summary>
internal sealed class AnchorRule : ActionRule<AnchorAction>
{
    protected override ReceiptCode Execute(AnchorAction action, Transaction transaction, BlockEffects block)
    {
        var (person, id) = (transaction.Sender, transaction.Id);
        block.State.Set(SocialKey.Anchor(id), new AnchorRecord(person, action.Root, action.Count, action.Kind, block.Height).ToBytes());
        block.Emit(LedgerEventType.Anchored, person, person, id, new(action.Root, action.Count, 0));
        return ReceiptCode.Ok;
    }
}
